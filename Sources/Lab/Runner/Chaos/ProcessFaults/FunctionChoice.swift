import Basics
import Clusters
import Faults
import Tracing

/// The order in which `call:*` tries the functions of a program.
package enum FunctionChoice {
    /// The functions of one package that are tried before the next package gets its turn.
    private static let triesPerPackage = 3
    /// The first components of the standard libraries of Go, Rust and C++.
    private static let runtimes: Set<Substring> = [
        "bufio", "bytes", "compress", "container", "context", "crypto", "encoding", "errors", "fmt",
        "hash", "internal", "io", "log", "maps", "math", "net", "os", "path", "reflect", "regexp",
        "runtime", "slices", "sort", "strconv", "strings", "sync", "syscall", "time", "unicode",
        "vendor", "alloc", "core", "std", "__gnu_cxx",
    ]

    /// Whether it belongs to the language, and not to the program or its libraries.
    package static func isOfRuntime(_ name: String) -> Bool {
        let package = Self.package(of: name)
        return package.isEmpty
            ? name.hasPrefix("_") && !name.hasPrefix("_Z") && !name.hasPrefix("_R")
                || name.hasPrefix("_ZSt") || name.hasPrefix("_ZNSt") || name.hasPrefix("_ZNKSt")
            : Self.runtimes.contains(package.prefix { $0 != "/" })
    }

    /// Each package is equally likely to come first, however many functions it has.
    ///
    /// A function's place among the others depends only on the seed, so a replay tends to take the same one.
    package static func order(of names: [String], seed: UInt64) -> [Int] {
        func rank(_ text: some StringProtocol) -> UInt64 {
            var random = SeededRandom(seed: seed ^ String(text).stableHash)
            return random.next()
        }
        var counts: [Substring: Int] = [:]
        let ranked = names.enumerated().map { (index: $0, rank: rank($1)) }
        let places = ranked.sorted { $0.rank < $1.rank }.map { index, own in
            let package = Self.package(of: names[index])
            let earlier = counts[package, default: 0]
            counts[package] = earlier + 1
            return (index: index, key: (earlier / Self.triesPerPackage, rank(package), own))
        }
        return places.sorted { $0.key < $1.key }.map(\.index)
    }

    /// The import path of Go, or the outermost namespace of C++ and Rust; empty if it has none.
    private static func package(of name: String) -> Substring {
        if let mangled = name.prefixMatch(of: /_ZNK?(\d{1,3})/), let length = Int(mangled.1) {
            return name[mangled.range.upperBound...].prefix(length)
        }
        // A C compiler appends suffixes to the copies that it makes of a function.
        guard !name.hasPrefix("_"), !name.contains(/\.(isra|part|constprop|cold|lto_priv)\b/)
        else { return "" }
        let path = name.prefix { $0 != "[" }
        let last = path.lastIndex(of: "/") ?? path.startIndex
        return path[last...].firstIndex(of: ".").map { path[..<$0] } ?? ""
    }
}

extension [CrashPointFinder.Found] {
    private static let trialTime = Duration.milliseconds(80)
    private static let searchTime = Duration.seconds(2)

    /// The first function in the seed's order that a thread is seen to reach, or else the last that was tried.
    func firstReached(seed: UInt64) async -> CrashPointFinder.Found {
        let deadline = ContinuousClock.now + Self.searchTime
        var tried = self[0]
        for index in FunctionChoice.order(of: self.map(\.function), seed: seed) {
            tried = self[index]
            let trap = tried.arm()
            let outcome = await trap.outcome(within: Self.trialTime)
            await trap.release()
            guard [.arming, .armed].contains(outcome), .now < deadline else { break }
        }
        return tried
    }
}

extension CrashPointFinder.Found {
    fileprivate var function: String {
        if case .function(let name, _) = self.point { name } else { "" }
    }
}
