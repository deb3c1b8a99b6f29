import YAMLFiles
import Basics
import ClusterModel
import Platform

extension ClusterSpec {
    /// How the file departs from the cluster whose data is still there.
    ///
    /// A store takes its members and their URLs from its data, whatever its flags say, so a cluster
    /// started with other ones would not find itself.
    func departures(of cluster: ResolvedCluster, _ previous: ResolvedCluster?) -> [YAMLProblem] {
        guard let previous else { return [] }
        let advice = "delete its data with tern down \(cluster.name) -v, or use another name"
        let holdsData = previous.launchedMembers.contains {
            !$0.isLocal || Files.exists($0.dataDirectory)
        }
        guard cluster.storeKind == previous.storeKind || !holdsData else {
            let message =
                "cluster \(cluster.name) has data of \(previous.storeKind.rawValue), and would run on"
                + " \(cluster.storeKind.rawValue); give --store \(previous.storeKind.rawValue), \(advice)"
            return [YAMLProblem(self.positions["store.kind"] ?? .none(in: self.file), message)]
        }
        if holdsData, previous.users != nil, cluster.users == nil {
            let message =
                "cluster \(cluster.name) has data with authentication enabled; keep users: auto, or"
                + " \(advice)"
            return [YAMLProblem(.none(in: self.file), message)]
        }
        if (cluster.links == .netns) != (previous.links == .netns) {
            let message =
                "cluster \(cluster.name) has data for the addresses of links: \(previous.links.rawValue); \(advice)"
            return [YAMLProblem(self.positions["links"] ?? .none(in: self.file), message)]
        }
        let names = previous.members.map(\.name)
        guard cluster.members.map(\.name) == names else {
            let message =
                "cluster \(cluster.name) has data of \(names.joined(separator: ", ")); \(advice)"
            return [self.problem("members", message)]
        }
        let moved = zip(cluster.members, previous.members).first { now, before in
            now.advertisePeerURL != before.advertisePeerURL
        }
        guard let (now, before) = moved else { return [] }
        let message =
            "\(now.name) of cluster \(cluster.name) has data for \(before.advertisePeerURL), not for"
            + " \(now.advertisePeerURL); \(advice)"
        let place = self.positions["ports"] == nil ? "members" : "ports"
        return [self.problem(place, message)]
    }
}
