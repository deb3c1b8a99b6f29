import ClusterModel
import Clusters
import EtcdAPI
import EtcdClient
import Experiments
import Faults
import Histories
import LabEvents
import Launchers
import LabPlatform
import NIOPosix
import Supervision

/// Checks a healthy cluster as an operator would, and records an anomaly for each check that fails.
///
/// Members may lag, so a check fails only if it still fails after a while. A failed request is no
/// evidence by itself: the recovery and the progress of the cluster have their own checks.
struct ClusterAudit {
    /// Returns a sentence about the first problem that it sees.
    typealias Check = () async throws -> String?

    /// The leader compares the members' versions every four seconds.
    private static let patience = Duration.seconds(15)

    let access: ClusterAccess
    /// The voters, each with a client that acts as root.
    let voters: [(member: ResolvedMember, client: EtcdClient)]
    private let session: RunSession

    /// Runs the checks that leave the keys alone, and with `isFinal` also those that need an idle store.
    ///
    /// It does nothing unless the experiment asks for it, and every fault so far went as planned.
    static func run(under supervision: RunSupervision, isFinal: Bool) async {
        let session = supervision.session
        guard session.experiment.isAudited, !session.liveState.endsEarly,
            session.liveState.snapshot.faults.allSatisfy({
                !$0.isOperation || $0.outcome == .effective
            }
            ),
            session.recorder.inspect({ history in
                !history.events(of: Undecided.self).contains {
                    [.faultNotInjected, .faultNotHealed, .noRecovery].contains($0.event.reason)
                }
            }),
            // The event of the last operation may still be on its way.
            let cluster = try? supervision.directory.cluster(), cluster.hasBuiltInStore,
            let access = try? ClusterAccess(cluster)
        else { return }
        let audit = ClusterAudit(
            access: access,
            voters: cluster.voters.map {
                ($0, access.client(of: $0, group: .singletonMultiThreadedEventLoopGroup))
            },
            session: session
        )
        await audit.checkState()
        if isFinal {
            await audit.checkAgreement()
            await audit.checkProcedures()
            await PermissionAudit(audit)?.run()
        }
        for voter in audit.voters { await voter.client.shutdown() }
    }

    /// Repeats a check until it passes; `waits` is false if a wrong answer cannot come from a lag.
    func require(_ name: String, cause: String = "", waits: Bool = true, _ check: Check) async {
        let isKnown = self.session.recorder.inspect { history in
            history.events(of: AnomalyEvent.self).contains {
                $0.event.check == name && $0.event.cause == cause
            }
        }
        guard !isKnown else { return }
        var (problem, failure): (String?, (any Error)?)
        await pollUntil(within: Self.patience, every: .milliseconds(250)) {
            do {
                (problem, failure) = (try await check(), nil)
                return problem == nil || !waits
            } catch {
                (problem, failure) = (nil, error)
                return false
            }
        }
        guard !Task.isCancelled else { return }
        if let problem { self.session.recorder.record(AnomalyEvent(name, cause: cause, problem)) }
        if let failure { self.session.note("the audit could not check \(name): \(failure)") }
    }

    /// The first problem that a check finds on a voter, after a linearizable read through it.
    func firstProblem(
        _ check: (ResolvedMember, EtcdClient) async throws -> String?
    ) async throws -> String? {
        for (member, client) in self.voters {
            try await ClusterAdmin.read(through: client)
            if let problem = try await check(member, client) { return problem }
        }
        return nil
    }
}
