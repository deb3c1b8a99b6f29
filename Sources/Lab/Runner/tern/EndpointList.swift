import ClusterModel
import ArgumentParser

/// One or more endpoints separated by commas, as in etcdctl's `--endpoints`.
///
/// The name of a member of the running cluster stands for its client URL.
struct EndpointList: ExpressibleByArgument {
    let items: [String]

    init?(argument: String) {
        let words = argument.split { $0 == "," }.map { String($0.trimmingPrefix { $0 == " " }) }
        let cluster = words.allSatisfy { $0.contains(":") } ? nil : RunningCluster.only
        self.items = words.map { word in cluster?[word].map { "\($0.advertiseClientURL)" } ?? word }
        if self.items.isEmpty { return nil }
    }
}
