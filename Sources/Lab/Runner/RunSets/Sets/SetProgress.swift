import ClusterCommands
import Histories
import Runs
import Synchronization
import TerminalText

/// Prints the progress of a set of runs, with an estimate of the time left.
final class SetProgress: Sendable {
    private let planned: Int
    /// The number of runs that start together.
    private let jobs: Int
    /// The duration of one run's load, in nanoseconds; nil if it depends on the cluster.
    private let load: Int64?
    private let mayEndEarly: Bool
    private let printer = ProgressPrinter()
    private let clock = RunClock()
    /// The number of finished runs, and the time at which the last one ended.
    private let finished = Mutex((count: 0, time: Int64(0)))

    init(planned: Int, jobs: Int, load: Int64?, mayEndEarly: Bool) {
        self.planned = planned
        self.jobs = jobs
        self.load = load
        self.mayEndEarly = mayEndEarly
    }

    func announce(_ id: String, jobsMax: Int) {
        let runs =
            Figures.quantity(self.planned, "run")
            + (jobsMax > 1 ? ", up to \(jobsMax) at a time" : "")
        self.printer.say("set \(id): \(runs), \(self.timeLeft)")
    }

    func note(_ sentence: String) { self.printer.say("note: \(sentence)") }

    /// The title is nil while several runs are in progress.
    func redraw(_ title: String?) {
        let line = self.timeLeft + (title.map { " | \($0)" } ?? "")
        self.printer.redraw(TextWrap.truncated(line, to: Screen.errors.width))
    }

    func finish(_ title: String, _ verdict: RunStatus, isLast: Bool) {
        self.finished.withLock { $0 = ($0.count + 1, self.clock.now) }
        self.printer.say("\(title): \(verdict.rawValue)\(isLast ? "" : " | \(self.timeLeft)")")
    }

    func clear() { self.printer.clear() }

    private var timeLeft: String {
        let (count, time) = self.finished.withLock { $0 }
        // The time to start, recover and check a cluster is unknown until a run has finished.
        guard count > 0 else {
            guard let load = self.load else { return "no time estimate yet" }
            return "\(Self.text(ofTimeLeft: load)) of load per run, plus setup"
        }
        let total = Double(time) / Double(max(count, self.jobs)) * Double(self.planned)
        let left = Int64(min(1e18, total - Double(self.clock.now)))
        return "\(self.mayEndEarly ? "at most" : "about") \(Self.text(ofTimeLeft: left)) left"
    }

    static func text(ofTimeLeft time: Int64) -> String {
        let seconds = max(1, time / 1_000_000_000)
        return switch seconds {
        case ..<120: "\(seconds) s"
        case ..<7_200: "\((seconds + 30) / 60) min"
        default: "\((seconds + 1_800) / 3_600) h"
        }
    }
}
