import Basics
import Histories
import Timelines

/// Clients that read and write registers through three members for 15 s, as the lab's do.
///
/// Times are milliseconds.
struct ClientLoad: CustomStringConvertible {
    enum Reply {
        case served
        case refused
        /// It is acknowledged at that time, unless its client has given up.
        case held(until: Int64)
        case lost
    }

    /// `member` counts from 1, and the canary's key is -1.
    typealias System = (_ time: Int64, _ member: Int, _ key: Int) -> Reply

    private struct Request {
        var time: Range<Int64>
        var process: Int32
        var member: Int
        var key: Int
        var isWrite: Bool
        var isServed: Bool
    }

    private static let duration: Int64 = 15_000

    var clients = 3
    var keys = 10
    var rate = 60
    var hasCanary = true
    var timeout: Int64 = 1_000
    var seed: UInt64 = 1
    /// The time for which the canary goes on after the workload.
    var overtime: Int64 = 0
    /// Whether it appends to lists in transactions instead.
    var hasTransactions = false

    var description: String {
        "\(self.clients) clients, \(self.keys) keys, rate \(self.rate), canary \(self.hasCanary),"
            + " timeout \(self.timeout), seed \(self.seed)"
    }

    static func random(seed: UInt64) -> ClientLoad {
        var random = SeededRandom(seed: seed)
        return ClientLoad(
            clients: [1, 2, 3, 9][random.below(4)],
            keys: [1, 10, 1_000][random.below(3)],
            rate: [3, 20, 60][random.below(3)],
            hasCanary: random.chance(0.5),
            timeout: [300, 1_000, 5_000, 10_000][random.below(4)],
            seed: seed
        )
    }

    /// The run of a system in which n1 leads at first.
    func run(on system: System) -> TimedRun {
        var run = TimedRun { _, _ in .unsent }
        run.history.header = [
            .init("system", "toy"),
            .init("clientTimeout", "\(self.timeout * TimedRun.millisecond)"),
        ]
        let requests = self.workload(on: system) + (self.hasCanary ? self.canary(on: system) : [])
        for request in requests.sorted(by: { $0.time.lowerBound < $1.time.lowerBound }) {
            self.record(request, in: &run.history)
        }
        return run
    }

    private func workload(on system: System) -> [Request] {
        var random = SeededRandom(seed: self.seed)
        var requests: [Request] = []
        let interval = Int64(1_000 * self.clients / self.rate)
        for client in 0..<self.clients {
            var free: Int64 = 0
            let start = interval * Int64(client) / Int64(self.clients)
            for call in stride(from: start, to: Self.duration, by: Int(interval)) where call >= free
            {
                let request = self.send(
                    at: call,
                    as: Int32(client),
                    to: client % 3 + 1,
                    key: random.below(self.keys),
                    isWrite: random.chance(0.5),
                    system
                )
                requests.append(request)
                free = request.time.upperBound
            }
        }
        return requests
    }

    private func canary(on system: System) -> [Request] {
        var requests: [Request] = []
        for member in 1...3 {
            var pace = CanaryPace(openMax: 2, timeout: self.timeout * TimedRun.millisecond)
            var ends: [Int64] = []
            for call in stride(from: Int64(33 * member), to: Self.duration + self.overtime, by: 100)
            {
                for end in ends where end <= call { pace.end() }
                ends.removeAll { $0 <= call }
                guard pace.begin(at: call * TimedRun.millisecond) else { continue }
                let process = History.firstCanaryProcess + Int32(requests.count)
                let request = self.send(
                    at: call,
                    as: process,
                    to: member,
                    key: -1,
                    isWrite: true,
                    system
                )
                requests.append(request)
                ends.append(request.time.upperBound)
            }
        }
        return requests
    }

    private func send(
        at call: Int64,
        as process: Int32,
        to member: Int,
        key: Int,
        isWrite: Bool,
        _ system: System
    ) -> Request {
        let deadline = call + self.timeout
        let (end, isServed) =
            switch system(call, member, key) {
            case .served: (call + 2, true)
            case .refused: (call + 1, false)
            case .held(let time): (min(time + 2, deadline), time + 2 < deadline)
            case .lost: (deadline, false)
            }
        return Request(
            time: call..<end,
            process: process,
            member: member,
            key: key,
            isWrite: isWrite,
            isServed: isServed
        )
    }

    private func record(_ request: Request, in history: inout History) {
        let key = history.symbols.intern("k\(request.key)")
        let id = history.invoke(
            process: request.process,
            member: Int16(request.member - 1),
            label: 0,
            steps: [
                request.isWrite
                    ? ValueStep(self.hasTransactions ? .append : .write, key: key, value: key)
                    : ValueStep(self.hasTransactions ? .readList : .read, key: key)
            ],
            at: request.time.lowerBound * TimedRun.millisecond
        )
        let end = request.time.upperBound * TimedRun.millisecond
        if request.isServed {
            history.complete(id, with: ValueAnswer(matched: true), at: end)
        } else {
            history.complete(id, outcome: .fail, error: history.label("error"), at: end)
        }
    }
}
