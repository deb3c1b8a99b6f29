import Basics
import Faults
import Histories
import LabEvents

extension TimedRun {
    /// A run with random stalls, latencies, idle times, faults, leaders and delays, on etcd's API or on a system.
    static func random(seed: UInt64) throws -> TimedRun {
        var random = SeededRandom(seed: seed)
        func period(upTo length: Int) -> Range<Int64> {
            let start = Int64(500 + random.below(19_000))
            return start..<start + Int64(1 + random.below(length))
        }
        let stalls = (0..<random.below(5)).map { _ in period(upTo: 3_000) }
        let slow = period(upTo: 4_000)
        let idle = period(upTo: 2_000)
        let latency = Int64(1 + random.below(900))
        let isSystem = random.below(2) == 0
        let changes = stalls.map(\.upperBound).filter { _ in random.below(2) == 0 }.sorted()
        var run = TimedRun(every: [20, 33, 150][random.below(3)]) { time, member in
            if member == 1, idle.contains(time) { return .unsent }
            if stalls.contains(where: { $0.contains(time) }) {
                return member == 2 ? .error("busy") : .timeout
            }
            let term = isSystem ? 0 : 2 + Int64(changes.count { $0 <= time })
            return .write(term: term, after: slow.contains(time) ? latency : 1)
        }
        if isSystem { run.history.header = [.init("system", "toy")] }
        for (index, time) in changes.enumerated() {
            run.leads("n\((index + 1) % 3 + 1)", 3 + index, at: time)
        }
        for stall in stalls where random.below(3) > 0 {
            let member = "n\(1 + random.below(3))"
            let verb = ["kill", "pause", "slow-disk"][random.below(3)]
            let end = stall.lowerBound + Int64(1 + random.below(2_500))
            try run.fault(
                "\(verb) \(member)\(verb == "slow-disk" ? " 1s" : "")",
                [member],
                stall.lowerBound..<end
            )
        }
        for _ in 0..<random.below(3) {
            let delay = period(upTo: 700)
            let fields = [
                ("place", "the canary"), ("length", "\(Int64(delay.count) * Self.millisecond)"),
            ]
            run.event("delay", fields, at: delay.upperBound)
        }
        run.history.events.sort { $0.time < $1.time }
        return run
    }
}
