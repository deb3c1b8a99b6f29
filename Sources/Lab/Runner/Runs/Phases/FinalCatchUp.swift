import ClusterModel
import Clusters
import Faults
import Histories
import LabEvents
import LabPlatform
import Launchers
import Supervision

/// Waits at the end of a run until each member of a system passes its `maintenance.caughtUp`.
///
/// A follower that has stopped replicating may still pass its clients on to the leader, so no request shows it.
struct FinalCatchUp: Sendable {
    let supervision: RunSupervision

    private var session: RunSession { self.supervision.session }

    /// Records the members that pass, and a doubt for each other one.
    func run() async throws {
        let cluster = self.supervision.roster.access.cluster
        guard let maintenance = cluster.maintenance, maintenance[.caughtUp] != nil,
            self.session.hasRecovered, !self.session.liveState.endsEarly
        else { return }
        let members = cluster.replicas.map(\.name).filter { !self.isDamaged($0) }
        let checks = members.map { member in
            Task { await self.obstacle(of: member, within: maintenance.timeout) }
        }
        let obstacles = await withTaskCancellationHandler {
            var obstacles: [String?] = []
            for check in checks { obstacles.append(await check.value) }
            return obstacles
        } onCancel: {
            for check in checks { check.cancel() }
        }
        try Task.checkCancellation()
        // A run that ends early has not given its members their time.
        guard !self.session.liveState.endsEarly else { return }
        let passed = zip(members, obstacles).filter { $1 == nil }.map(\.0)
        self.session.recorder.record(FinalCatchUpEvent(members: passed))
        for case (let member, let obstacle?) in zip(members, obstacles) {
            self.session.recorder.doubt(
                .noRecovery,
                "\(member) did not catch up within \(SpanText.whole(maintenance.timeout)) at the end"
                    + " of the run (\(obstacle)). Read logs/\(member).log, or raise"
                    + " maintenance.timeout if it is only slow."
            )
        }
    }

    private func isDamaged(_ member: String) -> Bool {
        self.session.liveState.snapshot.faults.haveDamaged(member, at: .max)
    }

    /// The last error of the command; nil once it succeeds.
    private func obstacle(of member: String, within limit: Duration) async -> String? {
        let wait = self.session.liveState.beginWait(for: "\(member) to catch up")
        defer { self.session.liveState.end(wait) }
        var obstacle: String?
        await pollUntil(within: limit, every: .milliseconds(500)) {
            do {
                try await self.supervision.client.send(.checkCatchUp(member: member))
                obstacle = nil
            } catch {
                obstacle = "\(error)"
            }
            return obstacle == nil || self.session.liveState.endsEarly
        }
        return obstacle
    }
}
