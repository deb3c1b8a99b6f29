package import Faults
import Histories
import LabEvents
package import Timelines

/// What a search has learnt about its system from the runs so far.
package struct SearchMemory: Sendable {
    /// The lines that it reads of each log.
    static let linesMax = 2_000
    /// Fewer elections say too little about the next.
    private static let electionsMin = 3
    /// Only the newest count, because the machine's load changes.
    private static let electionsMax = 200
    /// The runs after which it no longer looks for functions.
    private static let runsForFunctions = 8

    /// The times without a leader that an election ended, in nanoseconds.
    private var elections: [Int64] = []
    private var logLines = LogLineCounts()
    /// Whether a run had a digest above position 0.
    package private(set) var hasDigests = false
    /// Whether a thread was held at a function, which needs a compiled program with symbols.
    private(set) var hasFunctions = false
    private var runs = 0

    package init() {}

    /// Learns from a run, with the lines of its members' logs and their times on the run's clock.
    package mutating func learn(from analysis: RunAnalysis, logs: [(time: Int64, text: String)]) {
        let elections = analysis.elections.filter {
            $0.isClosed && !$0.isSameTerm && Self.showsFailover($0.time, among: analysis.faults)
        }
        let times = elections.compactMap(\.bounds.most)
        self.elections = Array((self.elections + times).suffix(Self.electionsMax))
        self.hasDigests =
            self.hasDigests
            || analysis.history.events(of: StateDigest.self).contains(where: \.event.coversEntries)
        self.runs += 1
        self.hasFunctions =
            self.hasFunctions
            || analysis.faults.contains { $0.fault.crashPoint == .anyFunction && $0.tookEffect }
        let phases = analysis.history.events(of: RunPhase.self)
        guard let start = phases.first(where: { $0.event == .load })?.time,
            let end = phases.first(where: { $0.event == .recovery })?.time, start < end,
            analysis.faults.allSatisfy({ Self.teachesLogLines($0.fault) })
        else { return }
        let aftermath = 2 * (self.failover ?? 1_000_000_000)
        // A fault of the whole network lasts for most of its run.
        let faults = analysis.faults.filter { $0.fault.targets != [.all, .all] }
        self.logLines.count(
            logs,
            during: start..<end,
            nearFaults: faults.map {
                $0.requestedStart...max($0.requestedStart, $0.end ?? end) + aftermath
            }
        )
    }

    /// False if it causes lines of its own, such as the trace of a disk error, for which later runs would wait in vain.
    package static func teachesLogLines(_ fault: Fault) -> Bool {
        !fault.kind.changesCluster && !fault.kind.damagesDisk
            && (fault.disk == nil || fault.keepsDown)
    }

    /// Whether a time without a leader met one fault on the leader, and no other.
    ///
    /// Further faults prolong an election. Counting those would prolong the faults of the next run in turn.
    package static func showsFailover(_ time: Range<Int64>, among faults: [FaultRecord]) -> Bool {
        let active = faults.filter {
            $0.requestedStart < time.upperBound && time.lowerBound < $0.end ?? .max
        }
        return active.map(\.fault.targets) == [[.leader]]
    }

    /// Whether a run should try to hold a thread at a function, to see if that works.
    var looksForFunctions: Bool { !self.hasFunctions && self.runs < Self.runsForFunctions }

    /// The time in which three elections of four have ended, in nanoseconds; nil until it is known.
    package var failover: Int64? {
        guard self.elections.count >= Self.electionsMin else { return nil }
        return self.elections.sorted()[self.elections.count * 3 / 4]
    }

    /// The texts of the kinds of log line that appear mostly near faults, sorted.
    package var logTexts: [String] { self.logLines.textsNearFaults }
}
