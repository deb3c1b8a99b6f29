import Basics
import ClusterModel
import Clusters
import LabPlatform
import Supervision
import TLS

/// The apiservers of a run's cluster, as the target of its load.
struct APITarget: LoadTarget {
    let version = 0
    let routes: [LoadRoute]

    /// Creates the workload's namespace.
    init(_ supervision: RunSupervision) async throws {
        let (roster, session) = (supervision.roster, supervision.session)
        let cluster = roster.access.cluster
        let tls = try TLSContext(KubernetesSecrets(cluster)?.client ?? TLSSettings())
        let clients = (cluster.kubernetes?.ports ?? []).map {
            APIClient(
                url: MemberURL(.https, "127.0.0.1", $0),
                tls: tls,
                timeout: session.experiment.timeout,
                revisions: supervision.events.apiRevisions
            )
        }
        var problem: String?
        await pollUntil(within: .seconds(30), every: .milliseconds(200)) {
            do throws(LoadConnection.Failure) {
                _ = try await clients[0].send(
                    "POST",
                    "/api/v1/namespaces",
                    ["metadata": ["name": APIClient.namespace]],
                    nilFor: [409],
                    epoch: 0
                )
                problem = nil
            } catch { problem = error.label }
            return problem == nil
        }
        if let problem {
            throw ControlError("cannot create the namespace \(APIClient.namespace): \(problem)")
        }
        let member = roster.routes[0]
        self.routes = clients.enumerated().map { index, client in
            LoadRoute(
                name: cluster.apiserverNames[index],
                index: Int16(roster.names.count + index),
                address: "\(client.url)"
            ) { _, _ in
                var connection = member.connect(nil, nil)
                connection.api = client
                return connection
            }
        }
    }
}
