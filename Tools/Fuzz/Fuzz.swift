import Basics
import Foundation
import TestSupport

/// Says to `ternd` and `tern` whatever a peer, a client or a file can say, and looks for traps.
///
///     tern-fuzz [--seconds 60] [--seed 1] [--only NAME]     every target in turn, or one
///     tern-fuzz --only NAME --seed N --cases 1              one case again
///     tern-fuzz --self-test                                 a planted trap has to be found
///
/// Each target runs in its own process, which records the seed of every case before it begins, so that a
/// crash identifies its case.
@main struct Fuzz {
    private var seconds = 60.0
    private var seed: UInt64 = 1
    private var only: String?
    private var cases: Int?
    private var testsItself = false
    /// Where a worker notes what it is at; nil in the process that looks after workers.
    private var note: String?

    static func main() async {
        do {
            try await Fuzz(Array(CommandLine.arguments.dropFirst())).run()
        } catch {
            print("fuzz: \(error)")
            exit(1)
        }
    }

    private init(_ arguments: [String]) throws {
        var rest = arguments[...]
        while let name = rest.popFirst() {
            if name == "--self-test" {
                self.testsItself = true
                continue
            }
            let value = rest.popFirst() ?? ""
            switch name {
            case "--seconds": self.seconds = try Self.number(name, value)
            case "--seed": self.seed = try Self.number(name, value)
            case "--cases": self.cases = try Self.number(name, value) as Int
            case "--only": self.only = value
            case "--note": self.note = value
            default:
                throw FixtureError(
                    "unknown option \(name). Use --seconds, --seed, --only, --cases or --self-test."
                )
            }
        }
    }

    private static func number<Value: LosslessStringConvertible>(
        _ name: String,
        _ text: String
    ) throws -> Value {
        guard let value = Value(text) else {
            throw FixtureError("\(name) needs a number, not \"\(text)\"")
        }
        return value
    }

    private func run() async throws {
        if self.testsItself { return try await self.testItself() }
        var targets = FuzzTarget.all
        if let only = self.only {
            targets = (FuzzTarget.all + [FuzzTarget.planted]).filter { $0.name == only }
            guard !targets.isEmpty else {
                let names = FuzzTarget.all.map(\.name).joined(separator: ", ")
                throw FixtureError("unknown fuzz target \(only). The targets are: \(names)")
            }
        }
        if let note = self.note { return try await self.work(targets[0], note) }
        try await self.fuzz(targets)
    }

    /// Runs the targets in turn until the time is over, and drops those that fail.
    private func fuzz(_ all: [FuzzTarget]) async throws {
        // Many short turns rather than one long one: no target is left out, however it ends.
        let turn = min(20, self.seconds / Double(all.count))
        let end = Date(timeIntervalSinceNow: self.seconds)
        var (targets, seed, total) = (all, self.seed, 0)
        repeat {
            for target in targets {
                switch try await self.fuzz(target, seed, seconds: turn, cases: self.cases) {
                case .survived(let count):
                    print("fuzz: \(target.name): \(count) cases from seed \(seed)")
                    total += count
                case .died(let death):
                    print("fuzz: \(death)")
                    targets.removeAll { $0.name == target.name }
                }
            }
            seed &+= 1 << 32
        } while self.cases == nil && Date() < end && !targets.isEmpty
        let dead = all.count - targets.count
        guard dead == 0 else { throw FixtureError("\(dead) of \(all.count) fuzz targets failed") }
        print("fuzz: no failure in \(total) cases")
    }

    /// Has a worker go through cases.
    private func fuzz(
        _ target: FuzzTarget,
        _ seed: UInt64,
        seconds: Double,
        cases: Int?
    ) async throws -> Turn {
        let directory = try TemporaryDirectory()
        let note = "\(directory.path)/note"
        var arguments = ["--only", target.name, "--seed", "\(seed)", "--note", note]
        arguments += ["--seconds", "\(seconds)"]
        if let cases { arguments += ["--cases", "\(cases)"] }
        var environment = ProcessInfo.processInfo.environment
        // A backtrace takes seconds, and one case is enough to get it.
        if cases == nil { environment["SWIFT_BACKTRACE"] = "enable=no" }
        let result = try await BuiltTool.run(
            BuiltTool.path("tern-fuzz"),
            arguments,
            environment: environment,
            directory: directory.path,
            // Far more than a turn takes on a busy machine: what is not over by then hangs.
            limit: .seconds(180)
        )
        let last = (try? String(contentsOfFile: note, encoding: .utf8)).flatMap { UInt64($0) }
        if result.status == 0, let last { return .survived(Int(last &- seed) + 1) }
        return .died(Death(target: target.name, first: seed, last: last ?? seed, result: result))
    }

    /// Goes through cases, as the worker that may die of one.
    private func work(_ target: FuzzTarget, _ note: String) async throws {
        let file = open(note, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw FixtureError("cannot write \(note)") }
        let runCase = try await target.open()
        let end = Date(timeIntervalSinceNow: self.seconds)
        var (seed, count) = (self.seed, 0)
        while self.cases.map({ count < $0 }) ?? (count == 0 || Date() < end) {
            let text = Array("\(seed)".utf8)
            pwrite(file, text, text.count, 0)
            var random = SeededRandom(seed: seed)
            try await runCase(&random)
            seed &+= 1
            count += 1
        }
    }

    /// Shows that a trap is found, and found again from the seed that is named.
    private func testItself() async throws {
        let first = try await self.fuzz(.planted, self.seed, seconds: 20, cases: nil)
        guard case .died(let death) = first else {
            throw FixtureError("self-test: the planted crash was not detected")
        }
        let second = try await self.fuzz(.planted, death.last, seconds: 20, cases: 1)
        guard case .died(let again) = second, again.last == death.last else {
            throw FixtureError("self-test: seed \(death.last) did not reproduce the planted crash")
        }
        print(
            "fuzz: self-test: the planted crash was detected and reproduced at seed \(death.last)"
        )
    }
}

private enum Turn {
    /// So many cases, and it lives.
    case survived(Int)
    case died(Death)
}

/// The case that ended a worker, and how to see it again.
private struct Death: CustomStringConvertible {
    let target: String
    /// The first case of its turn, and the one that it died of.
    let first: UInt64
    let last: UInt64
    let result: ToolResult

    var description: String {
        let command = "tern-fuzz --only \(self.target)"
        let whole = "\(command) --seed \(self.first) --cases \(self.last &- self.first &+ 1)"
        return """
            \(self.target) failed (\(self.result.exit)) at seed \(self.last)
            \(self.result.errors.prefix(1_500))\(self.result.output.suffix(2_000))
              replay: \(command) --seed \(self.last) --cases 1
              replay with the preceding cases: \(whole)
            """
    }
}

/// A parser or handler of untrusted input, with a generator of cases for it.
struct FuzzTarget: Sendable {
    /// Feeds one random input to the target; throws if the response is wrong.
    typealias Case = (inout SeededRandom) async throws -> Void

    let name: String
    /// Sets the target up, once for many cases.
    let open: @Sendable () async throws -> Case

    static let all: [FuzzTarget] = [
        messages, json, log, database, ownDatabase, membership, requests, peers, v2, streams,
        configuration,
        clusterFile, experiment, history, run, control, answers, start, member,
        webSocket, certificates, revocations, pem,
    ]

    /// Trusts a length in its input, to show that the fuzzer finds such a crash.
    static let planted = FuzzTarget(name: "planted") {
        { random in
            let bytes = random.damaged([3, 1, 2, 3])
            if let length = bytes.first { _ = bytes[Int(length)] }
        }
    }
}
