import Glibc
import Platform
import TestSupport
import Testing

/// The three hosts of `docs/store/recovery.md` as folders and ports of this machine, with a service manager.
final class ExampleHosts {
    static let names = ["n1", "n2", "n3"]

    private let stage: Stage
    private let ports: [Int]
    /// What each host runs, by the name of its log.
    private var running: [String: String] = [:]
    private var starts = 0
    /// The headings whose commands were run.
    private(set) var followed: [String] = []

    /// The blocks of commands by the heading that they stand under.
    static func page() throws -> [String: [String]] {
        let root = BuiltTool.repository()
        let text = try Files.readText("\(root)/docs/store/recovery.md")
        var blocks: [String: [String]] = [:]
        var (heading, isInside) = ("", false)
        for line in text.replacing("\\\n", with: "").split(separator: "\n") {
            if line.hasPrefix("```") {
                isInside.toggle()
            } else if isInside {
                blocks[heading, default: []].append(String(line))
            } else if line.hasPrefix("#") {
                heading = String(line.drop { $0 == "#" || $0 == " " })
            }
        }
        return blocks
    }

    /// Starts a cluster of the service "etcd" or "ternd".
    init(running unit: String) async throws {
        self.stage = try Stage()
        self.ports = try FreePorts.pick(6)
        let cluster = (1...3).map { "n\($0)=http://10.0.0.\($0):2380" }.joined(separator: ",")
        for host in Self.names {
            let address = "http://10.0.0.\(host.dropFirst())"
            let settings = """
                NAME=\(host) INITIAL_CLUSTER=\(cluster) LISTEN_CLIENT_URLS=\(address):2379 \
                ADVERTISE_CLIENT_URLS=\(address):2379 LISTEN_PEER_URLS=\(address):2380 \
                INITIAL_ADVERTISE_PEER_URLS=\(address):2380 HEARTBEAT_INTERVAL=20 \
                ELECTION_TIMEOUT=400 STRICT_RECONFIG_CHECK=false
                """
            try await self.shell(
                """
                mkdir -p /etc/default /var/lib/tern /var/lib/etcd
                printf 'ETCD_%s\\n' \(settings) > /etc/default/\(unit)
                """,
                on: host
            )
            try await self.systemctl(["start", "--no-block", unit], on: host)
        }
        try await self.serve()
    }

    /// Runs the block under a heading, each part on the hosts that its comment names.
    func follow(_ heading: String) async throws {
        self.followed.append(heading)
        var lines = try #require(try Self.page()[heading])[...]
        while let comment = lines.popFirst() {
            let part = lines.prefix { !$0.hasPrefix("#") }
            lines = lines.dropFirst(part.count)
            let hosts = Self.names.filter { comment == "# on each host" || comment == "# on \($0)" }
            try #require(!hosts.isEmpty, "\(comment)")
            for host in hosts { try await self.run(part, on: host) }
        }
        try await self.serve()
    }

    private func run(_ lines: ArraySlice<String>, on host: String) async throws {
        var lines = lines
        while !lines.isEmpty {
            let script = lines.prefix { !$0.hasPrefix("systemctl ") }
            if !script.isEmpty { try await self.shell(script.joined(separator: "\n"), on: host) }
            lines = lines.dropFirst(script.count)
            guard let line = lines.popFirst() else { return }
            try await self.systemctl(
                line.split(separator: " ").dropFirst().map(String.init),
                on: host
            )
        }
    }

    @discardableResult
    func shell(_ script: String, on host: String) async throws -> String {
        let programs = Files.parent(of: try BuiltTool.path("ternctl"))
        let prelude = """
            PATH=\(programs):$PATH; export ETCDCTL_ENDPOINTS=localhost:2379 ETCDCTL_COMMAND_TIMEOUT=60s
            chown() { test -d "$3"; }; sleep() { /bin/sleep 0.05; }
            # As the page says, a membership change that is refused as unhealthy is repeated.
            ternctl() {
              if [ "$1" != member ] || [ "$2" = list ]; then command ternctl "$@"; return; fi
              until said=$(command ternctl "$@" 2>&1); do
                case $said in *"unhealthy cluster"*) sleep;; *) echo "$said" >&2; return 1;; esac
              done
            }

            """
        let shell = ["bash", "-o", "pipefail", "-ec"]
        let result = try await self.stage.run(shell + [self.local(prelude + script, host)])
        try #require(result.status == 0, "on \(host): \(script): \(result.errors)")
        return result.output
    }

    private func local(_ text: String, _ host: String) -> String {
        var text = text.replacing("localhost:2379", with: "10.0.0.\(host.dropFirst()):2379")
        for number in 1...3 {
            text.replace("10.0.0.\(number):2379", with: "127.0.0.1:\(self.ports[number - 1])")
            text.replace("10.0.0.\(number):2380", with: "127.0.0.1:\(self.ports[number + 2])")
        }
        for root in ["/etc/default", "/var/lib"] {
            text.replace(root, with: "\(self.stage.path)/\(host)\(root)")
        }
        return text
    }

    private func systemctl(_ words: [String], on host: String) async throws {
        let (verb, unit) = (words[0], words[words.count - 1])
        try #require(["start", "stop", "restart"].contains(verb) || words.contains("--now"))
        let data = self.local("/var/lib/\(unit == "etcd" ? "etcd" : "tern")/default", host)
        if ["stop", "restart", "disable"].contains(verb) {
            self.end(host, by: SIGTERM)
            shortenLog(in: data)
        }
        guard ["start", "restart", "enable"].contains(verb) else { return }
        try #require(self.running[host] == nil)
        let settings = try Files.readText(self.local("/etc/default/\(unit)", host))
        let program = try unit == "etcd" ? ToolLookup.etcd() : BuiltTool.path(unit)
        self.starts += 1
        let log = "\(self.starts)-\(host)-\(unit)"
        self.running[host] = log
        try self.stage.start(
            log,
            ["ETCD_DATA_DIR=\(data)"] + settings.split(separator: "\n").map(String.init) + [program]
        )
        if !words.contains("--no-block") { try await self.stage.hear(log, Stage.ready) }
    }

    func end(_ host: String, by signal: Int32 = SIGKILL) {
        if let log = self.running.removeValue(forKey: host) { self.stage.end(log, by: signal) }
    }

    private func serve() async throws {
        for log in self.running.values { try await self.stage.hear(log, Stage.ready) }
    }

    /// Waits until a command succeeds on every host.
    func wait(for command: String) async throws {
        for host in Self.names {
            try await self.shell("until \(command); do sleep; done", on: host)
        }
    }

    /// Every key, as each member that runs has them; they have to agree.
    func keys() async throws -> [String] {
        var found: Set<String> = []
        for host in self.running.keys {
            // A leader may be on its way out.
            let get = "until ternctl get '' --prefix --keys-only; do sleep; done"
            found.insert(try await self.shell(get, on: host))
        }
        try #require(found.count == 1, "\(found)")
        return found.flatMap { $0.split(separator: "\n") }.map(String.init)
    }

    func put(_ key: String) async throws {
        try await self.shell("until ternctl put \(key) 1; do sleep; done", on: "n1")
    }
}
