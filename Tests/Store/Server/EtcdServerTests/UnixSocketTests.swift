import EtcdAPI
import EtcdClient
import Glibc
import NIOPosix
import Platform
import TestSupport
import Testing

@Suite(.serialized) struct UnixSocketTests {
    private static func member(
        _ name: String,
        client: String,
        peer: String = "unix://peer"
    ) throws -> [String] {
        Stage.member(try BuiltTool.path("ternd"), name, client: client, peer: peer)
    }

    @Test func `clients, the gateway and probes are served, and the files go at the end`()
        async throws
    {
        let stage = try Stage()
        let absolute = "unix://\(stage.path)/client"
        let command =
            try Self.member("a", client: "\(absolute),unix://localhost:2379")
            + ["--listen-metrics-urls=unix://probes", "--socket-reuse-port"]
        try stage.start("a", command)
        try await stage.hear("a", Stage.ready)
        #expect(try await stage.etcdctl("unix://localhost:2379", "put", "k", "v") == "OK\n")

        let endpoint = try Endpoint(parsing: absolute)
        #expect(endpoint.description == absolute)
        let client = EtcdClient(
            endpoints: [endpoint],
            group: MultiThreadedEventLoopGroup.singleton,
            options: EtcdClientOptions(mode: .lab, timeout: .seconds(60))
        )
        let read = try await client.range(RangeRequest(key: Array("k".utf8)))
        await client.shutdown()
        #expect(read.kvs.map(\.value) == [Array("v".utf8)])

        let curl = ["/usr/bin/curl", "-s", "--max-time", "60", "--unix-socket"]
        let json = ["client", "http://localhost/v3/kv/range", "-d", #"{"key":"aw=="}"#]
        #expect(try await stage.run(curl + json).output.contains(#""value":"dg==""#))
        let metrics = try await stage.run(curl + ["probes", "http://localhost/metrics"])
        #expect(metrics.output.contains("etcd_server_has_leader 1"))

        stage.end("a", by: SIGTERM)
        #expect(try Files.list(stage.path).sorted() == ["a.etcd", "a.log"])
    }

    @Test func `a dead member's socket is taken, and a live one's or another file is not`()
        async throws
    {
        let stage = try Stage()
        let command = try Self.member("a", client: "unix://localhost:1")
        try stage.start("a", command)
        try await stage.hear("a", Stage.ready)
        stage.end("a", by: SIGKILL)
        #expect(Files.exists("\(stage.path)/localhost:1"))
        try stage.start("a", command)
        try await stage.hear("a", Stage.ready, times: 2)

        for path in ["localhost:1", "a.log"] {
            let second = try Self.member("b", client: "unix://\(path)", peer: "unix://other")
            let refused = try await stage.run(second)
            #expect(refused.status == 1)
            #expect(refused.errors.contains("listen unix \(path): bind: address already in use"))
            #expect(!Files.exists("\(stage.path)/other"))
        }
        #expect(Files.isFile("\(stage.path)/a.log"))
        #expect(try await stage.etcdctl("unix://localhost:1", "put", "k", "v") == "OK\n")

        let long = try Self.member("b", client: "unix://" + String(repeating: "x", count: 104))
        #expect(try await stage.run(long).errors.contains("must have 1 to 103 bytes"))
    }

    @Test func `etcd and ternd are peers over Unix sockets, and a member is added there`()
        async throws
    {
        let stage = try Stage()
        let ternd = try BuiltTool.path("ternd")
        func start(_ program: String, _ number: Int, of count: Int, _ state: String) throws {
            let cluster = (1...count).map { "m\($0)=unix://localhost:2\($0)" }
            let command = Stage.member(
                program,
                "m\(number)",
                client: "unix://localhost:1\(number)",
                peer: "unix://localhost:2\(number)"
            )
            let joining = [
                "--initial-cluster=\(cluster.joined(separator: ","))",
                "--initial-cluster-state=\(state)", "--strict-reconfig-check=false",
            ]
            try stage.start("m\(number)", command + joining)
        }
        try start(try ToolLookup.etcd(), 1, of: 2, "new")
        try start(ternd, 2, of: 2, "new")
        try await stage.hear("m1", Stage.ready)
        try await stage.hear("m2", Stage.ready)
        _ = try await stage.etcdctl("unix://localhost:11", "put", "k", "v")
        let peer = "--peer-urls=unix://localhost:23"
        _ = try await stage.etcdctl("unix://localhost:12", "member", "add", "m3", peer)
        // A read waits until etcd, which the new member may ask, has applied the change.
        _ = try await stage.etcdctl("unix://localhost:11", "get", "k")
        try start(ternd, 3, of: 3, "existing")
        try await stage.hear("m3", Stage.ready)
        #expect(try await stage.etcdctl("unix://localhost:13", "get", "k") == "k\nv\n")
    }
}
