import Basics
import EtcdAPI
import HTTP

/// The members, by API v2.
enum V2Members {
    static let command = Command(
        name: "member",
        summary: "Manage cluster members",
        example: "--api-version 2 member list",
        commands: [add, list, remove, update]
    )

    private static let forever = Option(
        "forever",
        .boolean,
        "Repeat every ten seconds.",
        others: ["f"]
    )

    static let health = Command(
        name: "cluster-health",
        summary: "Check the health of each member",
        example: "cluster-health",
        options: [forever]
    ) { invocation in
        let client = try V2Client(invocation)
        let members: [Member]
        do {
            members = try await all(at: client)
        } catch {
            Console.print("cluster may be unhealthy: failed to list members")
            throw Failure(v2: "\(Failure(error))", .refused)
        }
        if invocation.isOn(forever) { Interruption.endWell() }
        while true {
            var healthy = 0
            for member in members where await isHealthy(member, client.connection) { healthy += 1 }
            let isWell = healthy == members.count
            Console.print(
                "cluster is \(isWell ? "healthy" : healthy == 0 ? "unavailable" : "degraded")"
            )
            guard invocation.isOn(forever) else {
                if isWell { return }
                throw Failure(v2: "", .unhealthy)
            }
            Console.print("\nnext check after 10 second...\n")
            try await Task.sleep(for: .seconds(10))
        }
    }

    private static let list = Command(
        name: "list",
        summary: "List the members",
        example: "--api-version 2 member list"
    ) {
        try $0.expect(0, bare: "No arguments accepted")
        let client = try V2Client($0)
        let members = try await all(at: client)
        let leader = try await client.resource("GET", "members", "leader")["id"].text
        for member in members {
            let peers = "peerURLs=\(member.peerURLs.joined(separator: ","))"
            Console.print(
                member.name.isEmpty
                    ? "\(member.hex)[unstarted]: \(peers)"
                    : "\(member.hex): name=\(member.name) \(peers)"
                        + " clientURLs=\(member.clientURLs.joined(separator: ",")) isLeader=\(member.hex == leader)"
            )
        }
    }

    private static let add = Command(
        name: "add",
        operands: "NAME PEER_URL",
        summary: "Add a member and print its startup settings",
        example: "--api-version 2 member add m4 http://10.0.0.4:2380"
    ) {
        let words = try $0.expect(2, bare: "Provide a name and a single member peerURL")
        let client = try V2Client($0)
        let new = Member(try await client.resource("POST", "members", json: peers([words[1]])))
        Console.print("Added member named \(words[0]) with ID \(new.hex) to cluster\n")
        let members = try await all(at: client)
        for line in Members.variables(for: words[0], new.id, among: members, advertising: nil) {
            Console.print(line)
        }
    }

    private static let remove = Command(
        name: "remove",
        operands: "MEMBER_ID",
        summary: "Remove a member",
        example: "--api-version 2 member remove 8e9e05c52164694d"
    ) {
        let id = try $0.expect(1, bare: "Provide a single member ID")[0]
        let client = try V2Client($0)
        let members = try await all(at: client)
        guard members.contains(where: { $0.hex == id }) else {
            let hint = members.first { $0.name == id }.map {
                " The member of that name has the ID \($0.hex)."
            }
            throw Failure(
                bare: "Couldn't find a member in the cluster with an ID of \(id).\(hint ?? "")"
            )
        }
        try await client.resource("DELETE", "members", id)
        Console.print("Removed member \(id) from cluster")
    }

    private static let update = Command(
        name: "update",
        operands: "MEMBER_ID PEER_URLS",
        summary: "Change a member's peer URLs",
        example: "--api-version 2 member update 8e9e05c5 http://10.0.0.9:2380"
    ) {
        let words = try $0.expect(2, bare: "Provide an ID and a list of comma separated peerURL")
        let urls = words[1].split(separator: ",").map(String.init)
        try await V2Client($0).resource("PUT", "members", words[0], json: peers(urls))
        Console.print("Updated member with ID \(words[0]) in cluster")
    }

    private static func all(at client: V2Client) async throws -> [Member] {
        try await client.resource("GET", "members")["members"].items.map(Member.init)
    }

    private static func peers(_ urls: [String]) -> JSONText {
        .object([("peerURLs", .strings(urls))])
    }

    /// Asks at one URL after the other, and prints what comes of it.
    private static func isHealthy(_ member: Member, _ connection: Connection) async -> Bool {
        for url in member.clientURLs {
            do {
                let body = try await connection.send("GET", to: url, path: "/health").body
                let said = JSONText(reading: body)?["health"] ?? .null
                let word = said.isTrue || said.text == "true" ? "healthy" : "unhealthy"
                Console.print("member \(member.hex) is \(word): got \(word) result from \(url)")
                return word == "healthy"
            } catch {
                Console.print(
                    "failed to check the health of member \(member.hex) on \(url): \(error)"
                )
            }
        }
        let why =
            member.clientURLs.isEmpty
            ? "no available published client urls"
            : "[\(member.clientURLs.joined(separator: " "))] are all unreachable"
        Console.print("member \(member.hex) is unreachable: \(why)")
        return false
    }
}

extension Member {
    fileprivate init(_ json: JSONText) {
        self.init(
            id: UInt64(json["id"].text, radix: 16) ?? 0,
            name: json["name"].text,
            peerURLs: json["peerURLs"].texts,
            clientURLs: json["clientURLs"].texts
        )
    }

    fileprivate var hex: String { String(self.id, radix: 16) }
}

extension Invocation {
    /// The operands of a command of API v2, if they are so many.
    @discardableResult
    func expect(_ count: Int, bare complaint: String) throws(Failure) -> [String] {
        guard self.operands.count == count else { throw Failure(bare: complaint) }
        return self.operands.map(\.text)
    }
}
