package import Basics
import ReplicaCore

package struct InitialCluster: Sendable, Equatable {
    package struct Member: Sendable, Equatable {
        package var name: String
        /// Its peer URLs, sorted.
        package var peerURLs: [MemberURL]
    }

    /// The members, sorted by name.
    package let members: [Member]

    /// Reads "name=url,name=url"; a name with several URLs is repeated.
    package init(parsing text: String) throws(MemberURLError) {
        var urls: [String: [String]] = [:]
        for part in text.split(separator: ",") {
            let part = String(part).trimmed
            guard let equals = part.firstIndex(of: "=") else {
                throw MemberURLError("failed to parse \(GoValue.quoted(part)): write name=url")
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
    func peerURLs(besides name: String) -> [String] {
        self.members.filter { $0.name != name }.flatMap { $0.peerURLs.map(\.text) }
    }

    var unidentified: [ClusterMember] {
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
}
