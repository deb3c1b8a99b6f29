/// The place in a member's execution at which `kill --at` or `pause --at` is injected.
public enum CrashPoint: Hashable, Sendable {
    public enum FileCall: String, CaseIterable, Sendable {
        case write, sync, rename
    }

    /// The `count`-th call on a file whose name matches a glob pattern.
    case file(FileCall, pattern: String, count: Int = 1)
    /// The `count`-th call of the function whose name ends like this.
    case function(String, count: Int = 1)
    /// A point of a shipped list, chosen by the fault's seed.
    case group(CrashPointGroup)

    /// The point of a delay on a system, of whose files and functions the lab knows nothing.
    package static let anySync = CrashPoint.file(.sync, pattern: "*")
    /// One of the functions that the member executes, chosen by the fault's seed.
    package static let anyFunction = CrashPoint.function("*")

    private static let counts = 1...100_000

    public init(parsing text: String) throws(FaultSyntaxError) {
        func error(_ reason: String) -> FaultSyntaxError {
            FaultSyntaxError("\"\(text)\" is not a crash point: \(reason)")
        }
        if text.hasPrefix("@") {
            guard let group = CrashPointGroup(rawValue: text.dropFirst().lowercased()) else {
                let names = CrashPointGroup.allCases.map { "@\($0.rawValue)" }
                throw error("the shipped groups are \(names.joined(separator: ", "))")
            }
            self = .group(group)
            return
        }
        let counted = text.split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
        guard let count = counted.count == 1 ? 1 : Int(counted[1]), Self.counts.contains(count)
        else { throw error("the count after # must be from 1 to \(Self.counts.upperBound)") }
        let parts = counted[0].split(separator: ":", maxSplits: 1).map(String.init)
        if let call = parts.first.flatMap({ FileCall(rawValue: $0.lowercased()) }) {
            guard !text.contains("/") else { throw error("give a file name without its directory") }
            self = .file(call, pattern: parts.count == 2 ? parts[1] : "*", count: count)
        } else if parts.count == 1, parts[0].contains(".") {
            self = .function(parts[0], count: count)
        } else if parts.count == 2, parts[0].lowercased() == "call" {
            guard parts[1] != "*" || count == 1 else { throw error("call:* takes no count") }
            self = .function(parts[1], count: count)
        } else {
            throw error(
                "give write:FILE, sync:FILE, rename:FILE, call:FUNCTION, a Go function such as"
                    + " wal.WAL.Save, or a group such as @wal"
            )
        }
    }

    var requirements: [Capability] {
        switch self {
        case .function: [.ownProcesses, .breakpoints]
        case .file(let call, _, _): [.ownProcesses, call == .sync ? .syncCalls : .fileCalls]
        case .group: [.etcdAPI, .ownProcesses, .store(.etcdFiles)]
        }
    }

    /// The points that it may stand for.
    public var candidates: [CrashPoint] { self.group?.points ?? [self] }

    /// How long a fault waits for it, in nanoseconds.
    ///
    /// The wait is short if the point is only a guess at what the member does.
    package func waitMax(isOptional: Bool) -> Int64 {
        let isAnyFile = self.fileCall.map { self == .file($0, pattern: "*") } ?? false
        let isGuess = self.group != nil || self.isAnyFunction || isOptional && isAnyFile
        return isGuess ? 3_000_000_000 : 30_000_000_000
    }

    package var isAnyFunction: Bool { self == .anyFunction }

    public var group: CrashPointGroup? { if case .group(let group) = self { group } else { nil } }

    public var fileCall: FileCall? { if case .file(let call, _, _) = self { call } else { nil } }
}

extension CrashPoint: CustomStringConvertible {
    public var description: String {
        func counted(_ place: String, _ count: Int) -> String {
            count == 1 ? place : "\(place)#\(count)"
        }
        return switch self {
        case .file(let call, "*", let count): counted(call.rawValue, count)
        case .file(let call, let pattern, let count): counted("\(call.rawValue):\(pattern)", count)
        case .function(let name, let count):
            counted(name.contains(".") && !name.contains(":") ? name : "call:\(name)", count)
        case .group(let group): "@\(group.rawValue)"
        }
    }
}

extension CrashPoint: Codable {
    public init(from decoder: any Decoder) throws {
        try self.init(parsing: decoder.singleValueContainer().decode(String.self))
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(self.description)
    }
}

extension FaultRecord {
    /// Whether it has a crash point at which no thread was held.
    public var missedItsPoint: Bool {
        self.probes.contains { $0.mark == .missedPoint }
    }

    /// Whether it is a delay that held no thread; a kill or a pause that misses its point still acts.
    public var didNothing: Bool { self.fault.has(.actsOnlyAtPoint) && self.missedItsPoint }
}

extension FaultWords {
    /// The remaining words as targets, with an optional `--at POINT`.
    mutating func processFault(_ effect: ProcessEffect) throws(FaultSyntaxError) -> ProcessFault {
        let point = try self.option("--at", "a crash point").map(CrashPoint.init(parsing:))
        let targets = try self.targets()
        let isOne =
            targets.count == 1
            && (targets.names.count == 1 || [.leader, .any, .trigger].contains(targets[0]))
        guard point == nil || isOne else {
            throw self.error("--at takes one member: a name, @leader or @any")
        }
        return ProcessFault(effect, targets, at: point)
    }
}
