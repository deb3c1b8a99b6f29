import Checkers
import Experiments
import Faults
import Histories
import LabEvents
import Launchers
import Supervision
import Timelines
import Verdicts

/// Reads all data before a step that could erase the evidence of a loss, such as a downgrade.
actor InterimReads {
    private let target: any LoadTarget
    private let supervision: RunSupervision
    /// Later reads would only wait in vain for the same data.
    private var hasFailed = false

    private var session: RunSession { self.supervision.session }
    private var recorder: RunRecorder { self.session.recorder }

    init(_ supervision: RunSupervision, target: any LoadTarget) {
        self.supervision = supervision
        self.target = target
    }

    /// Returns as soon as the members have shown every write that was acknowledged before the call.
    func read(before step: Fault) async {
        let experiment = self.session.experiment
        guard step.has(.discardsData) || step.has(.changesVersion), !self.hasFailed,
            experiment.model.countsLostWrites, !experiment.model.hasRevisions,
            let limit = experiment.expectations.lostAcks
        else { return }
        let clients = FinalClient.all(of: self.target, session: self.session)
        if await !self.isConfirmedUnderFault(through: clients, before: "\(step)", lossesMax: limit)
        {
            await self.readUntilSettled(through: clients, before: "\(step)", lossesMax: limit)
        }
        for client in clients { await client.shutdown() }
    }

    /// Asks just one connected member, because the timeouts of the others could make the step miss the fault.
    private func isConfirmedUnderFault(
        through clients: [FinalClient],
        before step: String,
        lossesMax: Int
    ) async -> Bool {
        guard let status = try? await self.supervision.client.status(), !status.activeFaults.isEmpty
        else { return false }
        let clock = self.recorder.clock
        let start = clock.now
        let links = Reachability(
            members: clients.map(\.name),
            under: status.activeFaults,
            at: clock.origin + start
        )
        let connected = await self.usable(clients).filter { !links.isCutOff($0.name) }
        guard let reader = connected.first(where: { $0.name == status.leader }) ?? connected.first,
            await reader.readEverything(label: History.interimLabel, attempts: 1)
        else { return false }
        let reads = FinalElements(
            of: self.recorder.inspect(\.self),
            interim: .init(step: step, start: start, time: start...clock.now)
        )
        return reads.unconfirmed.count <= lossesMax
    }

    private func readUntilSettled(
        through clients: [FinalClient],
        before step: String,
        lossesMax: Int
    ) async {
        let clock = self.recorder.clock
        let start = clock.now
        let required = self.recorder.inspect { $0.membersServingTogether(.read) }
        var pause = Duration.milliseconds(100)
        while !Task.isCancelled {
            let round = clock.now
            let readers = await self.usable(clients)
            let silent = await readers.readEverything(label: History.interimLabel, attempts: 1)
            let unread = silent.filter(required.contains)
            let reads = FinalElements(
                of: self.recorder.inspect(\.self),
                interim: .init(step: step, start: start, time: round...clock.now)
            )
            let liveState = self.session.liveState.snapshot
            // A fault may keep a replica behind, and the schedule wants the step to overlap it.
            let mayDiffer = await self.hasActiveFault(on: liveState)
            let lastFault = liveState.faults.compactMap(\.end).map { $0 - clock.origin }
                .reduce(mayDiffer ? clock.now : start, max)
            let agree = reads.doubt == nil && unread.isEmpty
            if reads.unconfirmed.count <= lossesMax, agree || mayDiffer { return }

            // A member that is still starting may have the only copy.
            let hasLeaderRead = readers.contains {
                $0.name == liveState.leader && !silent.contains($0.name)
            }
            let hasAllReads = readers.count == clients.count && silent.isEmpty
            if round - lastFault >= RunFinale.settlingMax, hasLeaderRead || hasAllReads {
                self.recorder.record(InterimReadEvent(step: step, start: start, lastRound: round))
                if let member = unread.first {
                    self.session.doubt(
                        .noFinalRead,
                        "\(member) served reads at first, but not before \"\(step)\"."
                    )
                }
                break
            }
            if round - start >= 2 * RunFinale.settlingMax {
                let members = silent.isEmpty ? "" : " through \(silent.joined(separator: ", "))"
                self.session.doubt(
                    .noFinalRead,
                    "The lab could not confirm all writes\(members) before \"\(step)\", which could hide a loss."
                )
                break
            }
            try? await Task.sleep(for: pause)
            pause = min(pause * 2, .seconds(2))
        }
        self.hasFailed = true
    }

    /// The live state learns of a fault only after its probes.
    private func hasActiveFault(on liveState: LiveRunState.Snapshot) async -> Bool {
        let status = try? await self.supervision.client.status()
        return status?.activeFaults.isEmpty == false || liveState.faults.contains { $0.end == nil }
    }

    /// The clients of the running members, without those on damaged files if there are others.
    private func usable(_ clients: [FinalClient]) async -> [FinalClient] {
        let status = try? await self.supervision.client.status()
        let running = clients.filter { status?[$0.name]?.process.state == .running }
        let faults = self.session.liveState.snapshot.faults
        let intact = running.filter { !faults.haveDamaged($0.name, at: .max) }
        return intact.isEmpty ? running : intact
    }
}
