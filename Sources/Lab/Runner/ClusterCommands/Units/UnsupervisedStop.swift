import ClusterModel
import Clusters
import Launchers
import Planning
import Supervision

/// Stops the members of an installed cluster through their hosts' shells.
///
/// An uninstallation must work even if no supervisor can start, and must resume no operation.
struct UnsupervisedStop {
    private let hosts: [HostComparison]
    private let observation: ObservedCluster

    init(of cluster: ResolvedCluster, on hosts: [HostComparison]) async {
        let running = hosts.flatMap(\.runningMembers)
        let direct = try? DirectMembers(of: cluster)
        let questions = cluster.members.filter { running.contains($0.name) }.map { member in
            (member.name, Task { await direct?.leads(member) ?? false })
        }
        var observation = cluster.healthyObservation
        observation.change(cluster.members.map(\.name)) {
            ($0.process, $0.service) = (.absent, .down)
        }
        let unexamined = hosts.filter { $0.failure != nil && !$0.isLost }.map(
            \.installer.shell.host
        )
        observation.change(
            cluster.members.filter { unexamined.contains($0.remoteHost) }.map(\.name)
        ) {
            ($0.process, $0.service) = (.running, .unknown)
        }
        for (name, question) in questions {
            let service: ObservedCluster.Service = await question.value ? .leader : .unknown
            observation.change([name]) { ($0.process, $0.service) = (.running, service) }
        }
        (self.hosts, self.observation) = (hosts, observation)
    }

    var plannedSteps: [String] {
        Plan(towards: [.stopAll], from: self.observation).steps.map { $0.phrase() }
    }

    func run(in directory: ClusterDirectory) async throws {
        let reconciler = Reconciler(in: directory) {
            self.observation
        } perform: { step in
            guard case .stop(let names) = step else { return }
            for host in self.hosts { try await host.installer.stopUnits(of: names) }
        }
        try await reconciler.reach(.stopAll)
    }
}
