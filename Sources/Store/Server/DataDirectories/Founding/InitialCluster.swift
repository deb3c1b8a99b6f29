package import Basics
package import ReplicaCore
package import Storage
import StoreBasics

package struct InitialCluster: Sendable, Equatable {
    package struct Member: Sendable, Equatable {
        package var name: String
        /// Its peer URLs, sorted.
        package var peerURLs: [MemberURL]

        package init(name: String, peerURLs: [MemberURL]) {
            self.name = name
            self.peerURLs = peerURLs
        }
    }

    /// The members, sorted by name.
    package let members: [Member]

    /// Reads "name=url,name=url"; a name with several URLs is repeated.
    package init(parsing text: String) throws(MemberURLError) {
        var urls: [String: [String]] = [:]
        for part in text.split(separator: ",") {
            let part = String(part).trimmed
            guard let equals = part.firstIndex(of: "=") else {
                throw MemberURLError("failed to parse \(GoValue.quoted(part)): expected name=url")
            }
            urls[String(part[..<equals]), default: []].append(
                String(part[part.index(after: equals)...])
            )
        }
        var members: [Member] = []
        for (name, texts) in urls.sorted(by: { $0.key < $1.key }) {
            let list = try MemberURL.list(texts.joined(separator: ",")).get()
            members.append(Member(name: name, peerURLs: list))
        }
        self.members = members
    }

    package init(_ members: [Member]) {
        self.members = members.sorted { $0.name < $1.name }
    }

    package func member(_ name: String) -> Member? {
        self.members.first { $0.name == name }
    }

    /// Where the members of other names are reached.
    package func peerURLs(besides name: String) -> [String] {
        self.members.filter { $0.name != name }.flatMap { $0.peerURLs.map(\.text) }
    }

    package var unidentified: [ClusterMember] {
        self.members.map { member in
            ClusterMember(id: 0, name: member.name, peerURLs: member.peerURLs.map(\.text))
        }
    }

    /// The text it can be read from.
    package var text: String {
        self.members.flatMap { member in
            member.peerURLs.map { "\(member.name)=\($0.text)" }
        }.sorted().joined(separator: ",")
    }

    package var hasDuplicateURLs: Bool {
        let all = self.members.flatMap { $0.peerURLs.map(\.text) }
        return Set(all).count != all.count
    }

    /// Throws what keeps the member of this name from being one of these.
    package func check(_ name: String, advertising urls: [MemberURL]) throws(MemberURLError) {
        guard let own = self.member(name) else {
            throw MemberURLError(
                "couldn't find local name \(GoValue.quoted(name)) in the initial cluster "
                    + "configuration"
            )
        }
        guard !self.hasDuplicateURLs else {
            throw MemberURLError("initial cluster \(self.text) has duplicated url")
        }
        let listed = own.peerURLs.map(\.text)
        let advertised = urls.map(\.text)
        let resolvedListed = own.peerURLs.map(\.resolved).sorted()
        let resolvedAdvertised = urls.map(\.resolved).sorted()
        if resolvedListed == resolvedAdvertised { return }
        let unadvertised = listed.filter { !advertised.contains($0) }
        if !unadvertised.isEmpty {
            let missing = unadvertised.map { "\(name)=\($0)" }.joined(separator: ",")
            throw MemberURLError(
                "--initial-cluster has \(missing) but missing from "
                    + "--initial-advertise-peer-urls=\(advertised.joined(separator: ","))"
            )
        }
        let unlisted = advertised.filter { !listed.contains($0) }.joined(separator: ",")
        let wanted = InitialCluster([.init(name: name, peerURLs: urls)])
        throw MemberURLError(
            "--initial-advertise-peer-urls has \(unlisted) but missing from "
                + "--initial-cluster=\(wanted.text)"
        )
    }

    /// The members with the ids that each of them computes, and whose log that of `name` is.
    package func identified(
        _ name: String,
        token: String
    ) -> (metadata: WALMetadata, members: [ClusterMember]) {
        var members = self.unidentified
        for place in members.indices {
            let urls = members[place].peerURLs
            members[place].id = Identity.foundingMember(peerURLs: urls, token: token)
        }
        guard let own = members.first(where: { $0.name == name }) else {
            preconditionFailure("the initial cluster was checked for this member")
        }
        let clusterID = Identity.cluster(members.map(\.id))
        return (WALMetadata(nodeID: own.id, clusterID: clusterID), members)
    }
}
