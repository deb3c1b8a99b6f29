import Faults
import Histories
import LabEvents
import Timelines

/// Whether the checker of a user-defined workload has seen the answers to the final requests.
///
/// Without them, a healthy queue looks as if it had lost its last jobs.
struct FinalAnswers {
    private static let earlyEnd = Undecided(
        .noFinalRead,
        "The run ended before its final requests, so no checker can judge it."
    )

    /// Set if a request has no answer at all, or none through a member that should serve it.
    private(set) var missing: Undecided?
    /// Set if a request may have changed the data although its answer did not arrive.
    private(set) var lost: Undecided?

    init(of analysis: RunAnalysis) {
        let history = analysis.history
        let all = history.operations.filter { history.labLabel(of: $0) == History.finalLabel }
        var requests: [OwnRequest] = []
        var attemptsOf: [OwnRequest: [Operation]] = [:]
        for attempt in all {
            guard let request = history.ownRequest(of: attempt) else { continue }
            if attemptsOf[request] == nil { requests.append(request) }
            attemptsOf[request, default: []].append(attempt)
        }
        let readers = Self.dueMembers(for: .read, in: analysis)
        let writers = Self.dueMembers(for: .write, in: analysis)
        for request in requests {
            let attempts = attemptsOf[request, default: []]
            let due = request.isReadOnly ? readers : writers
            self.missing =
                self.missing ?? Self.lack(of: request, among: attempts, due: due, in: history)
            guard !request.isReadOnly, let unknown = attempts.first(where: { $0.outcome == .info })
            else { continue }
            self.lost = Undecided(
                .noFinalRead,
                "\(Self.words(for: unknown, of: request, in: history)) It is not readOnly, so it may have removed data."
            )
        }
        if self.missing == nil, requests.count < history[.finalRequests].flatMap({ Int($0) }) ?? 0 {
            self.missing = Self.earlyEnd
        }
    }

    private static func lack(
        of request: OwnRequest,
        among attempts: [Operation],
        due: [String],
        in history: History
    ) -> Undecided? {
        func attemptsThrough(_ member: String) -> [Operation] {
            attempts.filter { $0.member >= 0 && history.members[Int($0.member)] == member }
        }
        // After a failed recovery, the lab does not wait for `finalTimeout`.
        let hasRecovered = !history.events(of: Undecided.self).contains {
            $0.event.reason == .noRecovery
        }
        func failure(_ attempt: Operation?, remedy: String) -> Undecided {
            guard let attempt else { return Self.earlyEnd }
            let words = Self.words(for: attempt, of: request, in: history)
            return Undecided(.noFinalRead, hasRecovered ? "\(words) \(remedy)" : words)
        }
        guard attempts.contains(where: { $0.outcome == .ok }) else {
            return failure(
                attempts.last,
                remedy:
                    "No member answered it. Read their logs, or raise finalTimeout if they are only slow."
            )
        }
        let silent = due.first { !attemptsThrough($0).contains { $0.outcome == .ok } }
        return silent.map {
            failure(
                attemptsThrough($0).last,
                remedy: "Read logs/\($0).log, or raise finalTimeout if \($0) is only slow."
            )
        }
    }

    /// The members that must answer, in the order in which the lab asks them.
    private static func dueMembers(for wanted: OperationClass, in analysis: RunAnalysis) -> [String]
    {
        let due = analysis.history.membersDueToAnswer(wanted)
        let start = analysis.timeline.start(of: .final) ?? .max
        return analysis.timeline.voters(at: start).filter {
            due.contains($0) && !analysis.faults.haveDamaged($0, at: .max)
        }
    }

    private static func words(
        for attempt: Operation,
        of request: OwnRequest,
        in history: History
    ) -> String {
        let route =
            attempt.member < 0 ? "" : " through \(history.members[Int(attempt.member)])'s client"
        let error = history.labels[Int(attempt.error)].escapingControls
        return "The final request \"\(request.name)\"\(route) ended with \"\(error)\"."
    }
}
