import YAMLFiles
import ClusterModel

extension ClusterSpec {
    /// Every pair of members takes two entries in the machine's neighbour table, which has 1,024 by default.
    private static let namespacesMax = 15

    /// The settings of the file that `links: netns` rules out.
    func namespaceProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        for (index, member) in self.members.enumerated() {
            let keys: KeyValuePairs = [
                "host": member.host != nil, "address": member.address != nil,
                "urls": member.urls != MemberSpec.URLs(),
            ]
            guard let key = keys.first(where: \.value)?.key else { continue }
            let message =
                "links: netns assigns the members' addresses on this machine; remove the \(key) of \(member.name)"
            return [self.problem("members.\(index).\(key)", message)]
        }
        if cluster.usesSystemd {
            let message = "links: netns needs the launcher process; use that, or links: proxy"
            return [self.problem("launcher", message)]
        }
        guard self.members.count > Self.namespacesMax else { return [] }
        let message =
            "links: netns supports at most \(Self.namespacesMax) members; use links: proxy"
        return [self.problem("members", message)]
    }
}
