import Glibc
import Platform
import TestSupport

/// `ternctl snapshot rotate` against processes of `ternd`; strace injects the kills and the full disks.
final class RealStage: BackupStage {
    private static let strayValue = "written-by-a-stray"

    let spansDays = false
    private let scratch: TemporaryDirectory
    private let ports: [Int]
    private var processes: [Int: ChildProcess] = [:]
    private var members: [MemberCondition] = []
    private var token = 0

    init() throws {
        self.scratch = try TemporaryDirectory()
        self.ports = try FreePorts.pick(15)
    }

    deinit {
        for process in self.processes.values { process.signal(SIGKILL) }
    }

    func startCluster(size: Int, token: Int, from backup: String?) async throws {
        for member in self.members.indices { await self.stop(member) }
        self.members = Array(repeating: .healthy, count: size)
        self.token = token
        for member in self.members.indices {
            try await self.require("rm -rf m\(member)")
            if let backup {
                try await self.require(
                    "ternctl snapshot restore b/\(backup) \(self.identity(of: member))"
                )
            }
            try await self.start(member)
        }
        try await self.awaitMembers()
    }

    func apply(_ change: ModelStore.Change, as revision: Int64) async throws {
        var lines = [#"mod("\#(ModelStore.stepKey)") < "\#(revision)""#, ""]
        lines += change.deletions.map { "del \($0)" }
        var grant = ""
        for key in change.puts + [ModelStore.stepKey] {
            let isLeased = key.hasPrefix(ModelStore.leasedPrefix)
            if isLeased { grant = "lease=$(ternctl lease grant 9000 | cut -d' ' -f2)" }
            lines.append("put \(key) \(change.value)" + (isLeased ? " --lease=$lease" : ""))
        }
        try await self.require(
            "\(grant)\nternctl txn <<END\n\(lines.joined(separator: "\n"))\n\n\nEND"
        )
    }

    func compact(at revision: Int64) async throws {
        try await self.require("ternctl compaction --physical \(revision) 2>&1 | grep compacted")
    }

    func setMembers(_ conditions: [MemberCondition]) async throws {
        for (member, condition) in conditions.enumerated() where condition != self.members[member] {
            self.members[member] = condition
            if condition == .hung {
                self.processes[member]?.signal(SIGSTOP)
                continue
            }
            await self.stop(member)
            if condition != .down { try await self.start(member) }
        }
        try await self.awaitMembers()
    }

    func backUp(_ request: BackupRequest) async throws -> BackupResult {
        let run = try await self.shell(
            """
            exec \(self.tracer(for: request.accident)) ternctl snapshot rotate b --keep \(request.keep) \
            --endpoints \(request.members.map(self.endpoint).joined(separator: ",")) \
            --metrics-file metrics --command-timeout \(self.hasQuorum ? 50 : 1)s
            """
        )
        var result = BackupResult(messages: run.errors)
        if run.status == 0 { result.end = .saved }
        if run.status == -1 { result.end = .killed }
        if run.errors.contains("delete b/series.json") { result.end = .advisesNewSeries }
        if run.errors.contains("list only those") { result.end = .advisesOtherEndpoints }
        result.warnsOfLoss = run.errors.contains(/Warning: .* key/)
        result.survivor = request.members.first {
            run.errors.contains("FILE --endpoints \(self.endpoint($0))")
        }
        let metrics = (try? Files.readText("\(self.scratch.path)/metrics")) ?? ""
        result.alertFires = metrics.contains(/tern_backup_key_loss\{.*\} [1-9]/)
        result.litter = try Files.list(self.path("")).filter {
            $0.wholeMatch(of: /.*\.db(\.damaged)?|series\.(json|lock)/) == nil
        }
        return result
    }

    func backups() -> [String] {
        let names = (try? Files.list(self.path(""))) ?? []
        return names.filter { $0.hasPrefix("backup-") && $0.hasSuffix(".db") }.sorted()
    }

    var latest: String? { try? Files.destination(ofLink: self.path("latest.db")) }

    func backup(_ name: String, isOf store: ModelStore) async throws -> Bool {
        let run = try await self.shell(
            "! grep -q \(Self.strayValue) b/\(name) && ternctl snapshot status b/\(name)"
        )
        return run.output.contains(", \(store.revision), \(store.keys.count), ")
    }

    func truncate(_ name: String) async throws {
        try await self.require("truncate -s 5000 b/\(name)")
    }
    func remove(_ name: String) throws { try Files.remove(self.path(name)) }

    private var hasQuorum: Bool { 2 * self.members.count { $0 == .healthy } > self.members.count }
    private func path(_ name: String) -> String { "\(self.scratch.path)/b/\(name)" }
    private func endpoint(_ member: Int) -> String { "127.0.0.1:\(self.ports[member])" }
    private func peerURL(_ member: Int) -> String { "http://127.0.0.1:\(self.ports[5 + member])" }

    private func tracer(for accident: BackupRequest.Accident?) -> String {
        let strace = "strace --follow-forks --output=/dev/null --trace=fsync --inject=fsync"
        switch accident {
        case .kill(let step): return "\(strace):signal=KILL:when=\(step + 1)"
        case .fullDisk(let step): return "\(strace):error=ENOSPC:when=\(step + 1)+"
        case nil: return ""
        }
    }

    private func identity(of member: Int) -> String {
        let isStray = self.members[member] != .healthy
        let peers = isStray ? [member] : Array(self.members.indices)
        return """
            --name m\(member) --data-dir \(isStray ? "stray" : "m")\(member) \
            --initial-advertise-peer-urls \(self.peerURL(member)) --initial-cluster-token t\(self.token) \
            --initial-cluster \(peers.map { "m\($0)=\(self.peerURL($0))" }.joined(separator: ","))
            """
    }

    private func start(_ member: Int) async throws {
        let condition = self.members[member]
        // A stray at its old peer URL would tell the others that they were removed.
        let peerURL = self.peerURL(condition == .healthy ? member : 5 + member)
        let command = """
            ternd \(self.identity(of: member)) --listen-peer-urls \(peerURL) \
            --{listen,advertise}-client-urls=http://\(self.endpoint(member)) \
            --heartbeat-interval 50 --election-timeout 500 --max-txn-ops 10000
            """
        if condition != .healthy { try await self.require("rm -rf stray\(member)") }
        if condition == .copiedStray {
            // A member can be forced to go on alone only while it is cut off from the others.
            try await self.require(
                """
                cp -aT m\(member) stray\(member) && unshare -rn bash -c 'ip link set lo up
                \(command) --force-new-cluster & trap "kill -KILL $!; wait" EXIT
                ternctl put k v --endpoints \(self.endpoint(member)) --command-timeout 50s'
                """
            )
        }
        let plan = ProcessPlan(
            "/bin/bash",
            ["-c", "exec \(command)"],
            environment: try self.variables(),
            workingDirectory: self.scratch.path
        )
        self.processes[member] = try await ChildProcess.start(plan)
    }

    private func stop(_ member: Int) async {
        guard let process = self.processes.removeValue(forKey: member) else { return }
        process.signal(SIGKILL)
        _ = await process.wait()
    }

    private func awaitMembers() async throws {
        for (member, condition) in self.members.enumerated() {
            let client = "ternctl --endpoints \(self.endpoint(member))"
            switch condition {
            case .healthy where self.hasQuorum: try await self.require("\(client) get k")
            case .emptyStray, .copiedStray:
                try await self.require("\(client) put k \(Self.strayValue)")
            default: break
            }
        }
    }

    private func variables() throws -> [String: String] {
        [
            "PATH": "\(Files.parent(of: try BuiltTool.path("ternctl"))):/usr/bin:/bin:/usr/sbin",
            "ETCDCTL_ENDPOINTS": self.endpoint(0),
        ]
    }

    private func shell(_ script: String) async throws -> ToolResult {
        try await BuiltTool.run(
            "/bin/bash",
            ["-c", script],
            environment: self.variables(),
            directory: self.scratch.path
        )
    }

    /// Repeats a script until it succeeds, since an election can fail a request.
    private func require(_ script: String) async throws {
        var errors = ""
        let hasSucceeded = try await eventually {
            let run = try await self.shell(script)
            errors = run.errors
            return run.status == 0
        }
        try BackupOracle.require(hasSucceeded, "\(script) succeeds: \(errors)")
    }
}
