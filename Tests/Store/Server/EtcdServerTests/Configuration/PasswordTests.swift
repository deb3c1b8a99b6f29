import EtcdServer
import Platform
import TestSupport
import Testing

@Suite struct PasswordTests {
    @Test(arguments: [
        ("--discovery-password s3 --name a", "--discovery-password xxxxx --name a"),
        ("-discovery-password=s3=x --name=a", "-discovery-password=xxxxx --name=a"),
        ("--discovery-password --s3=x", "--discovery-password xxxxx"),
        ("--discovery-user=u:s3 --discovery-user u", "--discovery-user=u:xxxxx --discovery-user u"),
        (
            "--x=http://u:s/@3@h:1,http://h:2,http://v:s3@h",
            "--x=http://u:xxxxx@h:1,http://h:2,http://v:xxxxx@h"
        ),
        ("--discovery-endpoints=u:s3@h:1", "--discovery-endpoints=u:xxxxx@h:1"),
        ("--discovery-proxy u:s3@h:1", "--discovery-proxy u:xxxxx@h:1"),
        ("--discovery-endpoints=u:s3@h:1,http://v:s4@h:2", "--discovery-endpoints=u:xxxxx@h:2"),
        ("--data-dir /a@b:c http://u@h:1", "--data-dir /a@b:c http://u@h:1"),
    ])
    func `passwords are masked in a command line`(line: String, masked: String) {
        let arguments = line.split(separator: " ").map(String.init)
        #expect(Redaction.arguments(arguments).joined(separator: " ") == masked)
    }

    @Test(arguments: [
        ["--discovery-password=", "hunter2"], ["--discovery-password=", "-hunter2"],
        ["--discovery-password=", "---hunter2"], ["--discovery-password", "my", "hunter2"],
        ["--discovery-password=", "--", "hunter2"], ["--discovery-user=u:", "hunter2"],
        ["--name", "--discovery-password", "hunter2"],
        ["--snapshot-count", "--discovery-password=hunter2"],
        ["--discovery=https://u:my", "hunter2", "too@h/t"],
        ["--discovery=https://u:my hunter2@h/t"],
        ["--discovery=u:hunter2@h/t"],
        ["--discovery-token=t", "--discovery-endpoints=u:hunter2@h:x"],
        ["--discovery-token=t", "--discovery-endpoints=u:hunter2,x@h:1"],
        ["--listen-peer-urls=u:hunter2@h:1"], ["--listen-peer-urls=http://u:my hunter2@h:1"],
        ["--initial-cluster=default=u:hunter2@h:1"], ["ETCD_LISTEN_PEER_URLS=u:hunter2@h:1"],
    ])
    func `an error about flags quotes no password`(words: [String]) {
        let variables = words.filter { $0.hasPrefix("ETCD_") }.map { $0.split(separator: "=") }
        let error = #expect(throws: ProgramError.self) {
            try Startup.read(
                arguments: words.filter { !$0.hasPrefix("ETCD_") },
                environment: Dictionary(
                    uniqueKeysWithValues: variables.map { (String($0[0]), String($0[1])) }
                )
            )
        }
        let text = error?.description ?? ""
        #expect(text.contains("xxxxx") && !text.contains("hunter2"), "\(text)")
    }

    @Test func `no password reaches the log, an error or the debug variables`() async throws {
        let (stage, ports) = (try Stage(), try FreePorts.pick(2))
        let member = Stage.member(
            try BuiltTool.path("ternd"),
            "a",
            client: "http://127.0.0.1:\(ports[0])",
            peer: "http://127.0.0.1:\(ports[1])"
        )
        try stage.start(
            "a",
            ["ETCD_ROOT_PASSWORD=hunter2"] + member + ["--discovery-password", "hunter2"]
        )
        try await stage.hear("a", Stage.ready)
        var texts = [
            askHTTP(ports[0], "GET /debug/vars"), try Files.readText("\(stage.path)/a.log"),
        ]
        #expect(
            texts[0].contains("--discovery-password") && texts[1].contains("ETCD_ROOT_PASSWORD")
        )
        // These end at once: the ports are taken, or the flags are refused.
        let commands = [
            ["ETCD_DISCOVERY_PASSWORD=hunter2"] + member,
            ["ETCD_DISCOVERY=http://u:hunter2@127.0.0.1:1/t"] + member,
            member + ["--listen-metrics-urls=ftp://u:hunter2@127.0.0.1:1"],
            member + ["---discovery-password=hunter2"],
        ]
        for command in commands {
            let errors = try await stage.run(command).errors
            #expect(errors.contains("xxxxx"), "\(errors)")
            texts.append(errors)
        }
        for text in texts { #expect(!text.contains("hunter2")) }
    }
}
