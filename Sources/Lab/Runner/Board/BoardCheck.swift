import Experiments
import Checkers
import Faults
package import Histories
import Platform
import Runs
import Supervision
import Verdicts

/// Tells the online check of the board's workload how much of the history belongs to the board's cluster.
actor BoardCheck {
    private let session: RunSession
    private let client: ControlClient
    private let supervisor: ProcessIdentity
    /// The IDs of faults that had failed before the load began; they never get an end.
    private let failedEarlier: Set<Int>
    /// The last time on the recording's clock at which the cluster is known to have been the same.
    private var confirmedUntil = Int64.min
    private var hasLoadEnded = false

    init(_ session: RunSession, client: ControlClient, supervisor: ProcessIdentity) async {
        self.failedEarlier = Set(((try? await client.faults()) ?? []).filter(\.isStuck).map(\.id))
        self.session = session
        self.client = client
        self.supervisor = supervisor
    }

    /// Checks until the task is cancelled and then once more, and tells the session's `RunBoard` the results.
    func run() async {
        let board = self.session.board
        var sweeper = RunSweeper(
            path: self.session.directory.history,
            held: self.session.experiment.held
        ) { await self.confirmed($0) }
        do {
            let violation = try await sweeper.run { board.checked(until: $0, doubt: $1?.sentence) }
            if let violation { return board.violated(violation) }
            self.hasLoadEnded = true
            // The cancellation must not end the requests to the supervisor.
            let last = try await Task { [sweeper] in
                var sweeper = sweeper
                return try await sweeper.finish()
            }.value
            last.violation.map(board.violated)
            if board.snapshot.checkProblem == nil {
                board.checked(until: self.confirmedUntil, doubt: last.doubt?.sentence)
            }
        } catch {
            board.stopChecking("\(error)")
            board.stopLoad()
        }
    }

    private func confirmed(_ history: History) async -> History? {
        let (board, clock) = (self.session.board, self.session.recorder.clock)
        let now = clock.now
        // Asked afterwards, the supervisor knows every restore that may have affected this history.
        let faults = await self.faults()
        guard faults != nil || self.hasLoadEnded else { return nil }
        // Its events arrive in order, so every restore before the last of them is known too.
        let lastEvent = history.events(of: MemberStateEvent.self).last?.time ?? .min
        self.confirmedUntil = max(self.confirmedUntil, faults == nil ? lastEvent : now)
        // The backup may be older than the history, so nothing tells which writes a restore keeps.
        let known = (faults ?? board.snapshot.faults).filter { !self.failedEarlier.contains($0.id) }
        guard !known.contains(where: { $0.isRestore && $0.end ?? .max > clock.origin }) else {
            board.stopChecking("a restore ended the workload; switch it on again")
            board.stopLoad()
            return nil
        }
        return faults == nil ? history.asKnown(at: self.confirmedUntil) : history
    }

    /// Nil unless the recording's own supervisor answers.
    private func faults() async -> [FaultRecord]? {
        guard let faults = try? await self.client.faults(),
            let supervisor = try? await self.client.status().supervisor
        else { return nil }
        // A new cluster of the same name has the same socket and ports, and none of the data.
        guard supervisor == self.supervisor else {
            self.session.board.stopLoad()
            return nil
        }
        return faults
    }
}

extension History {
    /// The operations as they stood at a time: later requests are missing, and later responses unknown.
    package func asKnown(at time: Int64) -> History {
        var history = self
        history.operations = Array(self.operations.prefix { $0.call <= time })
        for (id, operation) in history.operations.enumerated()
        where operation.ret > time && operation.ret != .max {
            history.complete(id, outcome: .info, error: 0, at: time)
            history.operations[id].revision = 0
            history.operations[id].results = 0..<0
        }
        return history
    }
}
