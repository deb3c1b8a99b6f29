import Experiments
import Faults
package import Histories
import LabEvents
import Platform
import Runs
import Supervision

/// The online check of the board's workload, which ends at a restore or when another cluster takes over the ports.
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

    /// Checks until the task is cancelled and then once more, and tells the session's `LiveRunState` the results.
    func run() async {
        let liveState = self.session.liveState
        var sweeper = RunSweeper(
            path: self.session.directory.history,
            against: self.session.experiment.effectiveExpectations,
            isOnlyCheck: true
        ) {
            await self.confirmed($0)
        }
        do {
            let violation = try await sweeper.run { time, doubt in
                if await self.confirm() {
                    liveState.checked(until: time, doubt: doubt?.sentence)
                }
            }
            if let violation { return liveState.violated(violation) }
            self.hasLoadEnded = true
            // The cancellation must not end the requests to the supervisor.
            let (last, doubt) = try await Task { [sweeper] in
                var sweeper = sweeper
                return (try await sweeper.finish(), sweeper.doubt)
            }.value
            last.map(liveState.violated)
            if liveState.snapshot.checkProblem == nil {
                liveState.checked(until: self.confirmedUntil, doubt: doubt?.sentence)
            }
        } catch {
            liveState.stopChecking("\(error)")
            liveState.stopLoad()
        }
    }

    /// Whether the cluster is still the same, and was not restored.
    private func confirm() async -> Bool {
        let now = self.session.recorder.clock.now
        guard let faults = await self.faults(), self.allowsCheck(faults) else { return false }
        self.confirmedUntil = now
        return true
    }

    private func confirmed(_ history: History) async -> History? {
        // Asked afterwards, the supervisor knows every restore that may have affected this history.
        if await self.confirm() { return history }
        let liveState = self.session.liveState.snapshot
        guard self.hasLoadEnded, liveState.checkProblem == nil, self.allowsCheck(liveState.faults)
        else {
            return nil
        }
        // Its events arrive in order, so every restore before the last of them is known too.
        let lastEvent = history.events(of: MemberStateEvent.self).last?.time ?? .min
        self.confirmedUntil = max(self.confirmedUntil, lastEvent)
        return history.asKnown(at: self.confirmedUntil)
    }

    /// Ends the workload at a restore, whose backup may be older than the history.
    private func allowsCheck(_ faults: [FaultRecord]) -> Bool {
        let origin = self.session.recorder.clock.origin
        let isRestored = faults.contains {
            $0.isRestore && !self.failedEarlier.contains($0.id) && ($0.end ?? .max) > origin
        }
        guard isRestored else { return true }
        self.session.liveState.stopChecking("a restore ended the workload; switch it on again")
        self.session.liveState.stopLoad()
        return false
    }

    /// Nil unless the recording's own supervisor answers.
    private func faults() async -> [FaultRecord]? {
        guard let faults = try? await self.client.faults(),
            let supervisor = try? await self.client.status().supervisor
        else { return nil }
        // A new cluster of the same name has the same socket and ports, and none of the data.
        guard supervisor == self.supervisor else {
            self.session.liveState.stopLoad()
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
