import Chaos
import ClusterModel
package import Clusters
import Faults
import LabPlatform
import Platform

extension Observer: ClusterObservation {
    /// Who leads, by answers that came after the question; nil when nobody says so within a second.
    package func confirmedLeader() async -> String? {
        let asked = MonotonicClock.now()
        await pollUntil(within: .seconds(1), every: .milliseconds(5)) {
            self.census.confirmedLeader(after: asked) != nil
        }
        return self.census.confirmedLeader(after: asked)?.member
    }
}

enum SupervisedFaults {
    /// Creates the cluster's injector, which reports each fault after its probe.
    ///
    /// The environment variable TERN_SABOTAGE names kinds of faults that are only pretended, so that
    /// tests can show that the probes notice.
    static func make(for roster: Roster, isOwnedByRun: Bool) async throws -> FaultInjector {
        @Sendable func admin(_ injector: FaultInjector) -> ClusterAdmin {
            ClusterAdmin(roster: roster, injector: injector, isOwnedByRun: isOwnedByRun)
        }
        let filtersPackets = await roster.cluster.filtersPackets
        let hosts = filtersPackets ? roster.launchers.systemd : nil
        let network = await roster.network
        @Sendable func links(_ fault: Fault, _ injector: FaultInjector) -> (any LinkDriver)? {
            if let hosts { return PacketFaultDriver(fault, host: hosts, injector: injector) }
            if let network {
                return PacketFaultDriver(fault, namespaces: network, injector: injector)
            }
            return LinkFaultDriver(fault, injector: injector)
        }
        var limits = ProbeLimits()
        limits.starting += await roster.cluster.extraTime
        limits.leader = max(limits.leader, await roster.cluster.electionTimeout * 5)
        let injector = FaultInjector(
            members: roster.clients.access.fabricMembers,
            fabric: roster.fabric,
            units: roster.launchers,
            observation: roster.observer,
            drivers: [
                { OperationDriver($0, admin: admin($1)) },
                { CrashPointDriver($0, injector: $1, provoke: admin($1).provoke) },
                { ThreadDelayDriver($0, injector: $1, provoke: admin($1).provoke) },
                { DiskFaultDriver($0, injector: $1, propose: admin($1).proposeFiller) },
                { SnapshotIsolationDriver($0, links: links($0, $1), admin: admin($1)) },
                { QuotaDriver($0, admin: admin($1)) },
                {
                    ExpiredCertificateDriver($0, links: links(.isolate(.all), $1), admin: admin($1))
                },
                { links($0, $1) },
            ],
            limits: limits,
            sabotaged: try FaultInjector.sabotage(parsing: Environment.get("TERN_SABOTAGE"))
        ) { event in
            if event.phase != .fired { roster.announce(.fault(event.record)) }
        }
        await roster.attach(injector)
        return injector
    }
}
