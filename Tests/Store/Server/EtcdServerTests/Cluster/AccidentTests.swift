import Backends
import EtcdAPI
import Foundation
import Platform
import Raft
import ReplicaCore
import Storage
import TestSupport
import Testing

/// Members whose directories are not what they left, started by units that know nothing of it.
@Suite(.serialized) struct AccidentTests {
    /// Starts a member that must not come up, and returns what it said last.
    private static func refusal(
        of member: EtcdMember,
        _ flags: [String] = []
    ) async throws -> String {
        try member.launch(adding: flags)
        return await self.lastWords(of: member)
    }

    /// Waits until a member has ended that must not come up, and returns what it said last.
    private static func lastWords(of member: EtcdMember) async -> String {
        let error = await #expect(throws: FixtureError.self) {
            try await member.untilHealthy(deadline: .now + .seconds(60))
        }
        return error?.description ?? ""
    }

    @Test(arguments: ["new", "existing"])
    func `a member without its data is refused while others know it`(state: String) async throws {
        let fixture = try await ternd(3)
        let lost = fixture.members[2]
        _ = lost.terminate()
        try FileManager.default.removeItem(atPath: lost.dataDirectory)
        let words = try await Self.refusal(of: lost, ["--initial-cluster-state=\(state)"])
        #expect(words.contains("has already been bootstrapped"), "\(words)")
        #expect(words.contains("remove this member from the cluster, add it again"), "\(words)")
    }

    @Test func `a wiped member makes no majority with one that lags behind`() async throws {
        let fixture = try await ternd(3)
        let members = fixture.members
        _ = members[2].terminate()
        _ = try await members[0].etcdctl.run(["put", "k", "acknowledged"])
        _ = members[0].terminate()
        _ = members[1].terminate()
        try FileManager.default.removeItem(atPath: members[1].dataDirectory)
        try members[2].launch()
        let words = try await Self.refusal(of: members[1])
        #expect(words.contains("has already been bootstrapped"), "\(words)")
        try members[0].launch()
        try await members[0].untilHealthy(deadline: .now + .seconds(60))
        #expect(try await members[2].read("k") == "acknowledged")
    }

    /// Nobody was there to tell it when it started, and perhaps not when it started again.
    @Test(arguments: [1, 2])
    func `a wiped member that starts before the others ends when one speaks that knows it`(
        starts: Int
    ) async throws {
        let fixture = try await ternd(3)
        let (ahead, lost, behind) = (fixture.members[0], fixture.members[1], fixture.members[2])
        let isKnown = try await eventually {
            let list = try await behind.etcdctl.run(["member", "list"]).split(separator: "\n")
            return list.count == 3 && list.allSatisfy { $0.contains(", started, ") }
        }
        #expect(isKnown)
        _ = behind.terminate()
        _ = try await ahead.etcdctl.run(["put", "k", "acknowledged"])
        ahead.kill()
        lost.kill()
        try FileManager.default.removeItem(atPath: lost.dataDirectory)
        for _ in 0..<starts {
            lost.kill()
            try lost.launch()
            let question = Array("GET /members HTTP/1.0\r\nHost: x\r\n\r\n".utf8)
            let hasFounded = try await eventually {
                PlainExchange.ask(port: lost.peerPort, question)?.starts(with: "HTTP/".utf8) == true
            }
            #expect(hasFounded)
        }
        try behind.launch()
        let words = await Self.lastWords(of: lost)
        #expect(words.contains("has already been bootstrapped"), "\(words)")
        try ahead.launch()
        try await ahead.untilHealthy(deadline: .now + .seconds(60))
        #expect(try await behind.read("k") == "acknowledged")
    }

    /// Its unit names nobody whom it could ask.
    @Test func `the wiped first member of a cluster that grew ends when another one speaks to it`()
        async throws
    {
        let fixture = try await ternd()
        let first = fixture.members[0]
        let ports = try FreePorts.pick(2)
        let peer = "http://127.0.0.1:\(ports[1])"
        let client = "http://127.0.0.1:\(ports[0])"
        try await Self.change(["add", "late", "--peer-urls=\(peer)"], asking: first)
        let flags = [
            "--name=late", "--listen-client-urls=\(client)", "--advertise-client-urls=\(client)",
            "--listen-peer-urls=\(peer)", "--initial-cluster-state=existing",
            "--initial-cluster=m1=http://127.0.0.1:\(first.peerPort),late=\(peer)",
        ]
        try await withTernd(flags) { _ in
            let hasJoined = try await eventually {
                let list = try? await first.etcdctl.run(["member", "list"])
                return list?.contains("started, late, ") == true
            }
            #expect(hasJoined)
            first.kill()
            try FileManager.default.removeItem(atPath: first.dataDirectory)
            for start in 1...2 {
                try first.launch()
                let hasEnded = try await eventually {
                    let log = try String(contentsOfFile: first.logPath, encoding: .utf8)
                    let words = log.components(separatedBy: "has already been bootstrapped")
                    return words.count == start + 1
                }
                #expect(hasEnded, "start \(start)")
                first.kill()
            }
        }
    }

    @Test func `a database without its log is refused`() async throws {
        let fixture = try await ternd(1)
        let member = fixture.members[0]
        for number in 0..<20 { _ = try await member.etcdctl.run(["put", "k\(number)", "v"]) }
        _ = member.terminate()
        let log = "\(member.dataDirectory)/member/wal"
        try FileManager.default.moveItem(atPath: log, toPath: log + ".aside")
        let words = try await Self.refusal(of: member)
        #expect(words.contains("no WAL found in \(log)"), "\(words)")
        try? FileManager.default.removeItem(atPath: log)
        try FileManager.default.moveItem(atPath: log + ".aside", toPath: log)
        try member.launch()
        try await member.untilHealthy(deadline: .now + .seconds(60))
        #expect(try await member.read("k19") == "v")
    }

    /// A page that is gone, and a row that its page does not give away.
    @Test(arguments: [false, true])
    func `a database that was damaged where it lies is refused`(isRow: Bool) async throws {
        let fixture = try await ternd(1)
        let member = fixture.members[0]
        for number in 0..<20 { _ = try await member.etcdctl.run(["put", "k\(number)", "v"]) }
        _ = member.terminate()
        let path = "\(member.dataDirectory)/member/snap/db"
        var bytes = try Files.read(path)
        if isRow {
            // Where its key is, a KeyValue says that a field of two bytes begins; then it says a group.
            let field: [UInt8] = [0x0A, 2] + Array("k7".utf8)
            for place in 0..<(bytes.count - 4) where Array(bytes[place..<(place + 4)]) == field {
                bytes[place] = 0x0B
            }
        } else {
            let pages = (2 * 4096)..<bytes.count
            bytes.replaceSubrange(pages, with: [UInt8](repeating: 0, count: pages.count))
        }
        try Files.writeAtomically(bytes, to: path, mode: 0o600)
        let words = try await Self.refusal(of: member)
        #expect(
            words.contains(isRow ? "checksum mismatch" : "of the file is damaged"),
            "\(words)"
        )
        #expect(words.contains("\(member.dataDirectory)/member"), "\(words)")
        #expect(words.contains("remove this member from the cluster, add it again"), "\(words)")
    }

    @Test func `a member may have as many files open as it can ask for`() async throws {
        var limit = rlimit()
        getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        let before = limit
        limit.rlim_cur = min(limit.rlim_cur, limit.rlim_max - 1, 1_024)
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        defer {
            limit = before
            setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
        }
        let fixture = try await ternd(1)
        let pid = try #require(fixture.members[0].pid)
        let text = try Files.readText("/proc/\(pid)/limits")
        let line = try #require(text.split(separator: "\n").first { $0.contains("open files") })
        let numbers = line.split(separator: " ").dropFirst(3).prefix(2)
        #expect(numbers.first == numbers.last)
    }

    @Test func `a member does not start on the directory of another one`() async throws {
        let fixture = try await ternd(3)
        let (member, other) = (fixture.members[0], fixture.members[1])
        _ = member.terminate()
        _ = other.terminate()
        try FileManager.default.removeItem(atPath: member.dataDirectory)
        try FileManager.default.copyItem(atPath: other.dataDirectory, toPath: member.dataDirectory)
        let words = try await Self.refusal(of: member)
        #expect(words.contains("holds the data of member m2"), "\(words)")
    }

    /// What a start leaves that died between the log's first segment and its first entries.
    private static func beginLog(of member: EtcdMember, _ header: ResponseHeader) throws {
        var steps: [DiskStep] = []
        _ = ReplicaLog(
            creating: WALMetadata(nodeID: header.memberID, clusterID: header.clusterID),
            entries: [],
            state: HardState(),
            into: &steps
        )
        try FileDisk(MemberDirectory(dataDirectory: member.dataDirectory)).perform(steps)
    }

    /// Changes the members as soon as the strict check has seen the others connected for a while.
    private static func change(_ arguments: [String], asking member: EtcdMember) async throws {
        let isDone = try await eventually {
            (try? await member.etcdctl.run(["member"] + arguments)) != nil
        }
        try #require(isDone)
    }

    @Test func `a removed member founds nothing beside the others, added again or not`()
        async throws
    {
        let fixture = try await ternd(3)
        let (other, removed) = (fixture.members[0], fixture.members[2])
        let header = try #require(try await removed.status().header)
        removed.kill()
        try await Self.change(["remove", String(header.memberID, radix: 16)], asking: other)
        try FileManager.default.removeItem(atPath: removed.dataDirectory)
        var words = try await Self.refusal(of: removed)
        #expect(words.contains("a cluster is already running at"), "\(words)")

        let peer = "http://127.0.0.1:\(removed.peerPort)"
        try await Self.change(["add", removed.name, "--peer-urls=\(peer)"], asking: other)
        words = try await Self.refusal(of: removed)
        #expect(words.contains("a cluster is already running at"), "\(words)")
        try Self.beginLog(of: removed, header)
        words = try await Self.refusal(of: removed)
        #expect(words.contains("a cluster is already running at"), "\(words)")

        try FileManager.default.removeItem(atPath: removed.dataDirectory)
        try removed.launch(adding: ["--initial-cluster-state=existing"])
        try await removed.untilHealthy(deadline: .now + .seconds(60))
    }

    @Test func `nobody goes on alone beside the others`() async throws {
        let fixture = try await ternd(3)
        let member = fixture.members[0]
        _ = member.terminate()
        let words = try await Self.refusal(of: member, ["--force-new-cluster"])
        #expect(words.contains("a member of this cluster is running at"), "\(words)")
        for other in fixture.members.dropFirst() { other.kill() }
        try member.launch(adding: ["--force-new-cluster"])
        try await member.untilHealthy(deadline: .now + .seconds(60))
    }

    @Test func `those who were left behind acknowledge nothing when they return`() async throws {
        let fixture = try await ternd(3)
        let (alone, others) = (fixture.members[0], fixture.members.dropFirst())
        for member in fixture.members { _ = member.terminate() }
        try alone.launch(adding: ["--force-new-cluster"])
        try await alone.untilHealthy(deadline: .now + .seconds(60))
        for other in others { try other.launch() }
        func isOver(_ member: EtcdMember) -> Bool {
            member.pid.flatMap(ProcessTable.state(of:))?.isZombie ?? true
        }
        var answers: Set<Substring> = []
        let haveEnded = try await eventually {
            for other in others {
                answers.insert(
                    askHTTP(other.clientPort, "POST /v3/kv/put", body: #"{"key":"eg=="}"#.utf8)
                        .prefix(3)
                )
            }
            return others.allSatisfy(isOver)
        }
        #expect(haveEnded && !answers.contains("200"), "\(answers)")
    }

    @Test func `a file system without locks is refused`() async throws {
        let directory = try TemporaryDirectory()
        let ports = try FreePorts.pick(2)
        let peer = "http://127.0.0.1:\(ports[0])"
        let client = "http://127.0.0.1:\(ports[1])"
        // NFS locks only what is open for writing, which no directory can be.
        let injection = ["-f", "-qq", "-o", "/dev/null", "-e", "inject=flock:error=EBADF"]
        let result = try await BuiltTool.run(
            try #require(Executables.find("strace"), "run scripts/prepare"),
            injection + [
                try BuiltTool.path("ternd"), "--name=m1", "--data-dir=\(directory.path)/m1",
                "--initial-cluster=m1=\(peer)", "--initial-advertise-peer-urls=\(peer)",
                "--listen-peer-urls=\(peer)", "--listen-client-urls=\(client)",
                "--advertise-client-urls=\(client)",
            ]
        )
        #expect(result.status == 1)
        let words = result.output + result.errors
        #expect(words.contains("does not support the required locks"), "\(words)")
    }

    /// Whatever made the process trap: another one that tells of it would hold the ports meanwhile.
    @Test func `a member that traps says where, and can be started again at once`() async throws {
        let fixture = try await ternd(1)
        let member = fixture.members[0]
        let pid = try #require(member.pid)
        kill(pid, SIGILL)
        #expect(member.reap() == SIGILL)
        let log = try String(contentsOfFile: member.logPath, encoding: .utf8)
        #expect(log.contains("fatal: the program ended itself"), "\(log.suffix(500))")
        #expect(log.contains("ternd("), "\(log.suffix(500))")
        try member.launch()
        try await member.untilHealthy(deadline: .now + .seconds(60))
    }
}
