import Experiments
import Checkers
import Faults
package import Histories
import Platform
import Runs
import Supervision
import Verdicts

/// Checks the history of the board's workload while it grows, and tells its `RunBoard` the result.
///
/// Beside other clients, `OnlineCheck` finds some violations only every few thousand operations, which
/// takes minutes at this rate. The whole history is therefore judged too, as often as its cost allows.
struct BoardCheck: Sendable {
    static let pace = SideWork(pauseMin: .milliseconds(500))

    private let session: RunSession
    private let client: ControlClient
    private let supervisor: ProcessIdentity
    private var tail: HistoryTail
    private var online: OnlineCheck
    private var judgementDue = ContinuousClock.now
    /// The last time on the recording's clock at which the cluster is known to have been the same.
    private var confirmed = Int64.min

    /// The IDs of faults that had failed before the load began; they never get an end.
    private let failedEarlier: Set<Int>

    init(_ session: RunSession, client: ControlClient, supervisor: ProcessIdentity) async {
        self.failedEarlier = Set(((try? await client.faults()) ?? []).filter(\.isStuck).map(\.id))
        self.session = session
        self.client = client
        self.supervisor = supervisor
        self.tail = HistoryTail(path: session.directory.history)
        self.online = OnlineCheck(held: session.experiment.held)
    }

    mutating func check(isLast: Bool) async {
        let (board, clock) = (self.session.board, self.session.recorder.clock)
        let now = clock.now
        do {
            while try self.tail.readPart() { await Task.yield() }
        } catch {
            board.stopChecking("\(error)")
            return board.stopLoad()
        }
        var history = self.tail.history
        // Asked afterwards, the supervisor knows every restore that may have affected this history.
        let faults = await self.faults()
        if faults != nil {
            self.confirmed = now
        } else {
            guard isLast else { return }
            // Its events arrive in order, so every restore before the last of them is known too.
            let last = history.events.last { $0.name == MemberStateEvent.eventName }?.time ?? .min
            self.confirmed = max(self.confirmed, last)
            history = history.asKnown(at: self.confirmed)
        }
        // The backup may be older than the history, so nothing tells which writes a restore keeps.
        let known = (faults ?? board.snapshot.faults).filter { !self.failedEarlier.contains($0.id) }
        guard !known.contains(where: { $0.isRestore && $0.end ?? .max > clock.origin }) else {
            board.stopChecking("a restore ended the workload; switch it on again")
            return board.stopLoad()
        }
        await self.judge(history, isLast: isLast)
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

    private mutating func judge(_ history: History, isLast: Bool) async {
        var early: Violation?
        if !isLast {
            (self.online, early) = await SideWork.compute { [online = self.online] in
                var online = online
                let finding = online.checkOrder(history)
                return (online, finding)
            }
        }
        guard isLast || early != nil || .now >= self.judgementDue else { return }
        let held = self.session.experiment.held
        let (outcome, due) = await Self.pace.paced {
            Judgement(of: history, held: held, effort: .brief).outcome
        }
        self.judgementDue = due
        if let finding = outcome.violations.first ?? early { self.session.board.violated(finding) }
        self.session.board.checked(until: self.confirmed, doubt: outcome.undecided.first?.sentence)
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
