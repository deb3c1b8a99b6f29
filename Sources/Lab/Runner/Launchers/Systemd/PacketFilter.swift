import Clusters
package import Basics
package import Faults

/// The packets that one rule matches at one host.
package struct PacketMatch: Hashable, Sendable {
    /// Whether the packets arrive at the host, or leave it.
    package var isInbound: Bool
    /// The addresses; nil for any.
    package var source: String?
    package var destination: String?
    /// The TCP port; nil for all packets of any protocol.
    package var port: Int?
    /// Whether `port` is the packets' source port, as in a server's responses.
    package var isSourcePort: Bool
    /// Whether packets without data pass, so that the other direction of a connection keeps working.
    package var sparesAcknowledgements = false

    package init(
        isInbound: Bool,
        source: String?,
        destination: String?,
        port: Int? = nil,
        isSourcePort: Bool = false
    ) {
        self.isInbound = isInbound
        self.source = source
        self.destination = destination
        self.port = port
        self.isSourcePort = isSourcePort
    }

    fileprivate var expression: String {
        let addresses = [("saddr", self.source), ("daddr", self.destination)].compactMap {
            key,
            address in
            address.map {
                "\($0.contains(":") ? "ip6" : "ip") \(key) \($0.contains(where: ":/".contains) ? $0 : "\"\($0)\"")"
            }
        }
        let flags = self.sparesAcknowledgements ? ["tcp flags & psh == psh"] : []
        let port = self.port.map { ["tcp \(self.isSourcePort ? "sport" : "dport") \($0)"] } ?? []
        return (addresses + port + flags).joined(separator: " ")
    }
}

/// The nftables rules of one host or namespace: a table for each fault.
///
/// A host's lease deletes them at the latest.
package struct PacketFilter: Sendable {
    package enum Reply: Sendable {
        case answered
        /// The connection was accepted, and ended without data.
        case closed
        case refused
        case silent
    }

    /// The addresses of a connection that a host dials.
    package struct Route: Hashable, Sendable {
        package var source: String
        package var destination: String
    }

    package let shell: HostShell
    let token: String

    static func prefix(_ token: String) -> String { "tern_\(token)_" }

    private func table(_ fault: Int) -> String { "table inet \(Self.prefix(self.token))\(fault)" }

    /// Throws unless the host has the programs that rules and probes need.
    package func check() async throws {
        try await self.shell.run(
            """
            command -v nft >/dev/null || { echo 'nft is missing; install nftables' >&2; exit 1; }
            command -v bash >/dev/null || { echo 'bash is missing' >&2; exit 1; }
            """,
            for: "filtering packets"
        )
    }

    /// The routes of this host to each address of some names, as its resolver and its kernel choose them.
    package func routes(to names: [String]) async throws -> [String: [Route]] {
        let script = #"""
            command -v ip >/dev/null || { echo 'ip is missing; install iproute2' >&2; exit 1; }
            for name in \#(ShellWord.line(names)); do
                addresses=$(getent ahosts "$name" | awk '!seen[$1]++ { print $1 }')
                for address in ${addresses:-"$name"}; do
                    source=$(ip -o route get "$address" | sed -n 's/.* src \([^ ]*\).*/\1/p')
                    echo "$name $source $address"
                done
            done
            """#
        var routes: [String: [Route]] = [:]
        for line in try await self.shell.run(script, for: "finding routes").split(separator: "\n") {
            let words = line.split(separator: " ").map(String.init)
            guard words.count == 3 else { continue }
            routes[words[0], default: []].append(Route(source: words[1], destination: words[2]))
        }
        if let name = names.first(where: { routes[$0] == nil }) {
            throw ClustersError(
                "finding routes on \(self.shell.name)",
                "\(name) has no reachable address"
            )
        }
        return routes
    }

    /// Drops the matching packets or a share of them, or answers them with a TCP reset.
    package func add(_ matches: [PacketMatch], effect: LinkEffect, for fault: Int) async throws {
        let verdict =
            switch effect {
            case .hold, .swallow: "counter drop"
            case .lose(let permille): "numgen random mod 1000 < \(permille) counter drop"
            case .reset: "counter reject with tcp reset"
            case .delay, .limit, .reorder: preconditionFailure("nftables has no rule for \(effect)")
            }
        let chains = [("input", true), ("output", false)].map { hook, isInbound in
            let rules = matches.filter { $0.isInbound == isInbound }
                .map { "\($0.expression) \(verdict)\n" }
            return "chain \(hook) {\ntype filter hook \(hook) priority -10\n\(rules.joined())}\n"
        }
        let text = ShellWord.quoted("\(self.table(fault)) {\n\(chains.joined())}")
        try await self.shell.run("printf '%s\\n' \(text) | nft -f -", for: "adding nftables rules")
    }

    package func remove(for fault: Int) async throws {
        let table = self.table(fault)
        try await self.shell.run(
            "nft 'add \(table); delete \(table)'",
            for: "deleting nftables rules"
        )
    }

    /// The number of a fault's rules that are in place; a reload of the firewall deletes them.
    package func ruleCount(for fault: Int) async throws -> Int {
        let table = self.table(fault)
        let script = """
            nft -n list \(table) && exit
            tables=$(nft list tables)
            ! echo "$tables" | grep -qx '\(table)'
            """
        return try await self.shell.run(script, for: "listing rules").split(separator: " ").count {
            $0 == "counter"
        }
    }

    /// The number of packets that a fault's rules have matched; nil when the rules are not there.
    package func matchedPackets(for fault: Int) async -> Int? {
        let listing = try? await self.shell.run(
            "nft -n list \(self.table(fault))",
            for: "listing rules"
        )
        guard let words = listing?.split(whereSeparator: \.isWhitespace) else { return nil }
        return zip(words, words.dropFirst()).compactMap { $0 == "packets" ? Int($1) : nil }.reduce(
            0,
            +
        )
    }

    /// Sends a request from this host, and waits for any byte or the end of the connection.
    ///
    /// A port with TLS answers an empty ClientHello with an alert, which is enough to show that the link works.
    package func request(to url: MemberURL, within limit: Duration) async throws -> Reply {
        let seconds = max(0.05, limit / .seconds(1))
        let request =
            url.isSecure
            ? #"\x16\x03\x01\x00\x04\x01\x00\x00\x00"# : #"GET /version HTTP/1.0\r\n\r\n"#
        let client = #"exec 3<>"/dev/tcp/$0/$1" || exit 7; printf '\#(request)' >&3; read -rn1 <&3"#
        let command = ShellWord.line([
            "timeout", "\(seconds)", "bash", "-c", client, url.host, "\(url.port)",
        ])
        let status = try await self.shell.run(
            "\(command) && echo 0 || echo $?",
            for: "probing a link"
        )
        switch status.split(separator: "\n").last {
        case "0": return .answered
        // A reset after the connection ends the read with 1, or the write with SIGPIPE.
        case "1", "141": return .closed
        case "7": return .refused
        case "124": return .silent
        case let other:
            throw ClustersError(
                "probing a link on \(self.shell.name)",
                "the probe exited with \(other ?? "no status")"
            )
        }
    }
}
