/// The answers of the listed endpoints, divided into the clusters that they belong to.
package struct EndpointPoll: Sendable {
    struct Cluster {
        /// Never empty.
        let answers: [EndpointAnswer]

        var id: String { self.answers[0].clusterID }
        var endpoints: [String] { self.answers.map(\.endpoint) }
        /// A member that is listed under two addresses counts once.
        var memberCount: Int { Set(self.answers.map(\.memberID)).count }
        var newest: EndpointAnswer { self.answers.sorted { $0.revision > $1.revision }[0] }

        /// The members that can supply a backup, from the median revision outwards.
        ///
        /// This puts a member last whose data differs from that of the others. But those that back
        /// up v2 data come first, because the snapshots of the others lack it.
        var sources: [EndpointAnswer] {
            let current = self.answers.filter(\.isCurrent)
            guard !current.isEmpty else { return [] }
            let median = current.map(\.revision).sorted()[current.count / 2]
            let sorted = current.sorted { abs($0.revision - median) < abs($1.revision - median) }
            return sorted.filter(\.backsUpV2Data) + sorted.filter { !$0.backsUpV2Data }
        }

        var summary: String {
            let quorum = self.sources.isEmpty ? " without a quorum" : ""
            return """
                \(self.endpoints.joined(separator: ",")) in cluster \(self.id) of size \
                \(self.newest.memberIDs.count) at revision \(self.newest.revision)\(quorum)
                """
        }
    }

    let endpoints: [String]
    package var answers: [String: EndpointAnswer] = [:]
    /// The errors of endpoints.
    package var problems: [String: String] = [:]

    /// No endpoint may be listed twice.
    package init(endpoints: [String]) {
        self.endpoints = endpoints
    }

    package var hasSource: Bool { self.answers.values.contains(where: \.isCurrent) }

    /// Whether most of the endpoints can supply a backup of one cluster.
    package var isSettled: Bool {
        self.clusters.contains { 2 * Set($0.sources.map(\.memberID)).count > self.endpoints.count }
    }

    var clusters: [Cluster] {
        var groups: [[EndpointAnswer]] = []
        for answer in self.endpoints.compactMap({ self.answers[$0] }) {
            let isRelated = { (group: [EndpointAnswer]) in
                group.contains(where: answer.sharesCluster)
            }
            let merged = Array(groups.filter(isRelated).joined()) + [answer]
            groups.removeAll(where: isRelated)
            groups.append(merged)
        }
        return groups.map(Cluster.init)
    }

    /// The one cluster that more than half of the endpoints belong to.
    var majority: Cluster? {
        let found = self.clusters.filter { 2 * self.votes(for: $0) > self.voteCount }
        return found.count == 1 ? found[0] : nil
    }

    /// The only cluster that has answered, if at least half of the endpoints belong to it.
    var unopposed: Cluster? {
        guard self.clusters.count == 1 else { return nil }
        return self.clusters.first { 2 * self.votes(for: $0) >= self.voteCount }
    }

    var summary: String {
        let silent = self.silent.joined(separator: ",")
        let parts =
            self.clusters.map(\.summary) + (silent.isEmpty ? [] : ["no answer from \(silent)"])
        return parts.joined(separator: "; ")
    }

    private var silent: [String] { self.endpoints.filter { self.answers[$0] == nil } }
    private var voteCount: Int { self.clusters.map(\.memberCount).reduce(self.silent.count, +) }

    /// A silent endpoint, such as a stopped member or a learner, counts for a cluster that has its URL.
    private func votes(for cluster: Cluster) -> Int {
        let known = Set(cluster.answers.flatMap(\.memberEndpoints))
        return cluster.memberCount + self.silent.count(where: known.contains)
    }
}
