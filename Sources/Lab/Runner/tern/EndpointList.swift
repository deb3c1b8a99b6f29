import ArgumentParser
import ClusterModel

/// One or more endpoints separated by commas, as in etcdctl's `--endpoints`.
struct EndpointList: ExpressibleByArgument {
    let items: [String]

    init?(argument: String) {
        self.items = argument.split { $0 == "," }.map { String($0.trimmingPrefix { $0 == " " }) }
        if self.items.isEmpty { return nil }
    }
}

extension [EndpointList] {
    /// The endpoints, with its client URL for each name of a member of the running cluster.
    ///
    /// Such a name could also be a host, so each replacement is announced.
    func resolvingMembers() -> [String] {
        let words = self.flatMap(\.items)
        guard words.contains(where: { !$0.contains(":") }), let cluster = RunningCluster.only else {
            return words
        }
        return words.map { word in
            guard let member = cluster[word] else { return word }
            note(
                "note: \(word) is the member of the lab cluster \(cluster.name); for a host of that name, write \(word):2379"
            )
            return "\(member.advertiseClientURL)"
        }
    }
}
