import Basics
import EtcdAPI
import EtcdClient
import StoreBasics

extension Command {
    static let member = Command(
        name: "member",
        summary: "Manage cluster members",
        example: "member list --write-out table",
        commands: [Members.add, Members.list, Members.promote, Members.remove, Members.update]
    )

    static let moveLeader = Command(
        name: "move-leader",
        operands: "MEMBER_ID",
        summary: "Transfer leadership to another member",
        details: "The endpoints must include the leader.",
        example: "move-leader 8e9e05c52164694d"
    ) { invocation in
        let word = try invocation.one("move-leader command needs 1 argument")
        let target: UInt64 = try Spelling.number(word, radix: 16, else: Failure.usage)
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let asked = await connection.askEach(connection.endpoints) { ($0, try await $0.status()) }
        for (client, status) in asked.compactMap({ try? $0.result.get() })
        where status.leader == status.header?.memberID {
            let response = try await client.moveLeader(MoveLeaderRequest(targetID: target))
            let (from, to) = (String(status.leader, radix: 16), String(target, radix: 16))
            let sentence = "Leadership transferred from \(from) to \(to)"
            return try printer.show(Answer(response, .moveLeaderResponse, saying: sentence))
        }
        for one in asked { _ = try one.result.get() }
        throw Failure.usage(
            "no leader endpoint given at [\(connection.endpoints.joined(separator: " "))]"
        )
    }
}

enum Members {
    private static let peers = Option(
        "peer-urls",
        .list("URLS"),
        "Comma-separated peer URLs of the member."
    )
    private static let learner = Option(
        "learner",
        .boolean,
        "Add the member as a non-voting learner."
    )

    fileprivate static let add = Command(
        name: "add",
        operands: "NAME",
        summary: "Add a member and print its startup settings",
        example: "member add m4 --peer-urls http://10.0.0.4:2380 --learner",
        options: [peers, learner]
    ) { invocation in
        let words = try invocation.expect(1...Int.max, "member name not provided")
        let meant = words.filter { $0.lowercased().hasPrefix("http") }.map {
            ", did you mean --peer-urls=\($0)"
        }
        let name = try invocation.one("too many arguments" + meant.joined())
        let request = MemberAddRequest(
            peerURLs: try urls(invocation),
            isLearner: invocation.isOn(learner)
        )
        let (client, printer) = try await invocation.connect()
        let response = try await client.memberAdd(request)
        let id = response.member?.id ?? 0
        let role = request.isLearner ? " as learner" : ""
        let lines =
            [sentence(id, "added\(role) to", response.header), ""]
            + variables(for: name, id, among: response.members, advertising: request.peerURLs)
        try printer.show(
            Answer(response, .memberAddResponse, saying: lines.joined(separator: "\n"))
        )
    }

    fileprivate static let remove = Command(
        name: "remove",
        operands: "MEMBER_ID",
        summary: "Remove a member",
        example: "member remove 8e9e05c52164694d"
    ) { invocation in
        let id = try id(invocation)
        let (client, printer) = try await invocation.connect()
        let response = try await client.memberRemove(MemberRemoveRequest(id: id))
        let said = sentence(id, "removed from", response.header)
        try printer.show(Answer(response, .memberRemoveResponse, saying: said))
    }

    fileprivate static let update = Command(
        name: "update",
        operands: "MEMBER_ID",
        summary: "Change a member's peer URLs",
        example: "member update 8e9e05c52164694d --peer-urls http://10.0.0.9:2380",
        options: [peers]
    ) { invocation in
        let request = MemberUpdateRequest(id: try id(invocation), peerURLs: try urls(invocation))
        let (client, printer) = try await invocation.connect()
        let response = try await client.memberUpdate(request)
        let said = sentence(request.id, "updated in", response.header)
        try printer.show(Answer(response, .memberUpdateResponse, saying: said))
    }

    fileprivate static let promote = Command(
        name: "promote",
        operands: "MEMBER_ID",
        summary: "Promote a learner to a voting member",
        example: "member promote 8e9e05c52164694d"
    ) { invocation in
        let id = try id(invocation)
        let (client, printer) = try await invocation.connect()
        let response = try await client.memberPromote(MemberPromoteRequest(id: id))
        let said = sentence(id, "promoted in", response.header)
        try printer.show(Answer(response, .memberPromoteResponse, saying: said))
    }

    fileprivate static let list = Command(
        name: "list",
        summary: "List the members",
        example: "member list --write-out table",
        options: [.consistency]
    ) { invocation in
        let request = MemberListRequest(linearizable: try !invocation.isSerializable)
        let (client, printer) = try await invocation.connect()
        let response = try await client.memberList(request)
        var answer = answer(response)
        if printer.isHex { answer.json = { hexJSON(response, &$0) } }
        try printer.show(answer)
    }

    /// What a member that was announced is started with, as lines for a shell or a unit's environment.
    static func variables(
        for name: String,
        _ id: UInt64,
        among members: [Member],
        advertising urls: [String]?
    ) -> [String] {
        let cluster = members.flatMap { one in
            one.peerURLs.map { "\(one.id == id ? name : one.name)=\($0)" }
        }
        let all: [(String, [String]?)] = [
            ("NAME", [name]), ("INITIAL_CLUSTER", cluster), ("INITIAL_ADVERTISE_PEER_URLS", urls),
            ("INITIAL_CLUSTER_STATE", ["existing"]),
        ]
        return all.compactMap { name, values in
            values.map { "ETCD_\(name)=\(GoValue.quoted($0.joined(separator: ",")))" }
        }
    }

    private static func id(_ invocation: Invocation) throws(Failure) -> UInt64 {
        try Spelling.id(invocation.one("member ID is not provided"), of: "member ID arg")
    }

    private static func urls(_ invocation: Invocation) throws(Failure) -> [String] {
        let urls = invocation.list(self.peers)
        guard !urls.isEmpty else { throw .usage("member peer urls not provided") }
        for url in urls {
            do { _ = try MemberURL(parsing: url) } catch { throw Failure("URL \(url): \(error)") }
        }
        return urls
    }

    private static func sentence(_ id: UInt64, _ deed: String, _ header: ResponseHeader?) -> String
    {
        "Member \(Spelling.padded(id)) \(deed) cluster \(Spelling.padded(header?.clusterID ?? 0))"
    }

    private static func answer(_ response: MemberListResponse) -> Answer {
        let table = Table(
            headings: ["ID", "status", "name", "peer addrs", "client addrs", "is learner"],
            rows: response.members.map {
                [
                    String($0.id, radix: 16), $0.name.isEmpty ? "unstarted" : "started", $0.name,
                    $0.peerURLs.joined(separator: ","), $0.clientURLs.joined(separator: ","),
                    "\($0.isLearner)",
                ]
            }
        )
        var answer = Answer(response, .memberListResponse, simple: table.list) { lines in
            lines.fields(response.header)
            for member in response.members {
                lines.field("ID", member: member.id)
                lines.field("Name", quoting: member.name.utf8)
                for url in member.peerURLs { lines.field("PeerURL", quoting: url.utf8) }
                for url in member.clientURLs { lines.field("ClientURL", quoting: url.utf8) }
                lines.field("IsLearner", member.isLearner)
                lines.add()
            }
        }
        answer.table = table
        return answer
    }

    private static func hexJSON(_ response: MemberListResponse, _ document: inout Document) {
        let header = response.header ?? ResponseHeader()
        document.object {
            $0.object("header") {
                $0.member("cluster_id", String(header.clusterID, radix: 16))
                $0.member("member_id", String(header.memberID, radix: 16))
                $0.member("raft_term", header.raftTerm)
            }
            $0.array("members", of: response.members) { list, member in
                list.object {
                    $0.member("ID", String(member.id, radix: 16))
                    $0.member("name", member.name)
                    for (name, urls) in [
                        ("peerURLs", member.peerURLs), ("clientURLs", member.clientURLs),
                    ] {
                        $0.writer.name(name)
                        $0.writer.strings(urls)
                    }
                }
            }
        }
    }
}
