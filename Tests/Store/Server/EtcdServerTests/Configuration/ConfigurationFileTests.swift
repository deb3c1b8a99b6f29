import Basics
import DataDirectories
import EtcdServer
import Platform
import Testing
import TestSupport

private func configuration(
    _ text: String,
    arguments: [String] = [],
    environment: [String: String] = [:]
) throws -> Result<ServerConfiguration, ProgramError> {
    try configuration(saved: Array(text.utf8), arguments: arguments, environment: environment)
}

private func configuration(
    saved bytes: [UInt8],
    arguments: [String] = [],
    environment: [String: String] = [:]
) throws -> Result<ServerConfiguration, ProgramError> {
    let directory = try TemporaryDirectory()
    let path = directory.path + "/etcd.yaml"
    try Files.writeAtomically(bytes, to: path)
    do throws(ProgramError) {
        let start = try Startup.read(
            arguments: ["--config-file", path] + arguments,
            environment: environment
        )
        guard let start else { return .failure(ProgramError("no server was asked for")) }
        return .success(start.configuration)
    } catch {
        let sentence = error.description.replacing(path, with: "FILE")
        return .failure(ProgramError(sentence, status: error.status))
    }
}

@Suite struct ConfigurationFileTests {
    @Test func `a seed configuration starts as written`() throws {
        let text = """
            name: n1
            data-dir: /var/lib/n1
            listen-client-urls: http://127.0.0.1:12379
            advertise-client-urls: http://127.0.0.1:12379
            initial-advertise-peer-urls: http://127.0.0.1:12380
            listen-peer-urls: http://127.0.0.1:12380
            initial-cluster-token: seed
            initial-cluster: n1=http://127.0.0.1:12380,n2=http://127.0.0.1:22380
            initial-cluster-state: new
            """
        let read = try configuration(text).get()
        #expect(read.name == "n1")
        #expect(read.dataDirectory == "/var/lib/n1")
        #expect(read.listenClientURLs.map(\.port) == [12_379])
        #expect(read.initialCluster.members.map(\.name) == ["n1", "n2"])
        #expect(read.clusterToken == "seed")
    }

    @Test func `a file replaces flags and environment`() throws {
        let read = try configuration(
            "name: inFile\n",
            arguments: ["--max-learners=9"],
            environment: ["ETCD_MAX_SNAPSHOTS": "9"]
        ).get()
        #expect(read.name == "inFile")
        #expect(read.learnersMax == 1)
        #expect(read.snapshotFilesMax == 5)
    }

    @Test func `durations are nanoseconds, lists are lists, numbers may be text's`() throws {
        let text = """
            grpc-keepalive-min-time: 7000000000
            log-outputs: [stdout, stderr]
            auto-compaction-retention: 3
            heartbeat-interval: 50
            election-timeout: 500
            unknown-key: anything
            """
        let read = try configuration(text).get()
        #expect(read.keepaliveMinimum == 7_000_000_000)
        #expect(read.logging.outputs == [.standardOutput, .standardError])
        #expect(read.autoCompaction == .periodic(10_800_000_000_000))
        #expect(read.electionTicks == 10)
    }

    @Test(arguments: [
        (
            "grpc-keepalive-min-time: 7s",
            "FILE:1: grpc-keepalive-min-time must be a whole number of nanoseconds"
        ),
        ("max-wals: \"5\"", "FILE:1: max-wals must be a whole number, without quotes"),
        (
            "initial-cluster-state: New",
            #"FILE:1: invalid value "New" for initial-cluster-state: valid values: new, existing"#
        ),
        ("name: a\npre-vote: maybe", "FILE:2: pre-vote must be true or false"),
        ("x: 1\nname: *a", "FILE:2: invalid YAML: found undefined alias"),
        ("x: &a [*a]", "FILE:1: invalid YAML: found undefined alias"),
        (
            "x: 1\nname: a: b",
            "FILE:2: invalid YAML: mapping values are not allowed in this context"
        ),
        ("x: é\n\nname: \u{7F}", "FILE:3: invalid YAML: control characters are not allowed"),
        ("x: 1\n'name': a\nname: b", "FILE:2: name is set twice; remove one"),
        ("&k name: a\n*k : b", "FILE:1: name is set twice; remove one"),
        ("x:\n  b: 1\n  a: 1\n  b: 2\n  !!str a: 2", "FILE:3: a, b is set twice; remove one"),
        ("[a]: 1\n['a']: 2", "FILE:1: a key is set twice; remove one"),
        ("name: !!binary a", "FILE:1: name has a !!binary value that is not text in base64"),
        (
            "trusted-ca-file: old\nclient-transport-security: {trusted-ca-file: new}",
            "FILE:1: trusted-ca-file contradicts client-transport-security.trusted-ca-file in line 2, which etcd uses; remove one"
        ),
        (
            "peer-transport-security:\n  allowed-cn: [a]\n  allowed-cns: [b]",
            "FILE:3: peer-transport-security.allowed-cns contradicts peer-transport-security.allowed-cn in line 2, which etcd uses; remove one"
        ),
        (
            "cert-file: a\nkey-file: b\nclient-cert-auth: 'true'",
            "FILE:3: client-cert-auth must be true or false, without quotes"
        ),
        ("- a", "FILE must be a mapping of flag names to values"),
        (
            "client-transport-security:\n  cert-file: /a",
            "--cert-file and --key-file must both be present or both absent"
        ),
        (
            "client-transport-security:\n  allowed-cn: a\n  allowed-hostname: b",
            "--client-cert-allowed-cn and --client-cert-allowed-hostname are mutually exclusive"
        ),
        (
            "peer-transport-security:\n  allowed-cn: a\n  allowed-hostname: b",
            "--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive"
        ),
    ])
    func `what a file may not say is refused with its line`(text: String, sentence: String) throws {
        guard case .failure(let error) = try configuration(text) else {
            Issue.record("\(text) was taken")
            return
        }
        #expect(error.description == sentence)
        #expect(error.status == 1)
    }

    /// Lines of a file, a setting, and what it comes to.
    private static var spellings: [(String, PartialKeyPath<ServerConfiguration>, String)] {
        [
            ("Name: n1", \.name, "n1"),
            ("NAME: n0\nname: n1", \.name, "n1"),
            ("name: 010", \.name, "010"),
            ("name: '010'", \.name, "010"),
            ("name: !!str 010", \.name, "010"),
            ("name: >-\n  010", \.name, "010"),
            ("x: &a one\nz: &a two\nname: *a", \.name, "two"),
            ("x: &a {reuse-port: true}\nsocket-options: *a", \.reusesPort, "true"),
            ("1: x\n'1': x\nname: a", \.name, "a"),
            ("name: a\n---\nname: [", \.name, "a"),
            ("name: '\u{FEFF}a'", \.name, "a"),
            ("name: 1.50", \.name, "1.50"),
            ("name: _1", \.name, "_1"),
            ("name: no", \.name, "no"),
            ("data-dir: 2024.10", \.dataDirectory, "2024.10"),
            ("name: !!binary YQ==", \.name, "a"),
            ("name: !!binary |\n  YWJj\n  ZA==", \.name, "abcd"),
            ("proxy: off\nname: a", \.name, "a"),
            ("initial-cluster-token: ''", \.clusterToken, ""),
            ("initial-cluster-token:", \.clusterToken, "etcd-cluster"),
            ("initial-cluster-token: 2024.10", \.clusterToken, "2024.1"),
            ("initial-cluster-token: '2024.10'", \.clusterToken, "2024.10"),
            ("name: 01\ninitial-cluster: 1=http://localhost:2380", \.name, "1"),
            ("name: 01\ninitial-cluster: 01=http://localhost:2380", \.name, "01"),
            ("name: ''", \.dataDirectory, "default.etcd"),
            ("auto-compaction-retention: 1.0", \.autoCompaction, "periodic(3600000000000)"),
            ("name: 2026-12-18", \.name, "2026-12-18"),
            ("quota-backend-bytes: 8.589934592e+09", \.quotaBytes, "8589934592"),
            ("quota-backend-bytes: 8_589_934_592", \.quotaBytes, "8589934592"),
            ("quota-backend-bytes: 0x200000000", \.quotaBytes, "8589934592"),
            ("auto-compaction-retention: 08", \.autoCompaction, "periodic(28800000000000)"),
            ("auto-compaction-retention: \"08\"", \.autoCompaction, "periodic(28800000000000)"),
            ("pre-vote: off", \.preVotes, "false"),
            ("pre-vote: Yes", \.preVotes, "true"),
            ("grpc-keepalive-min-time: 7e9", \.keepaliveMinimum, "7000000000"),
            ("experimental-snapshot-catch-up-entries: 7", \.snapshotCatchUpEntries, "7"),
            ("socket-options: {Reuse-Port: true}", \.reusesPort, "true"),
            ("v2-deprecation: not-yet\nname: a", \.name, "a"),
            ("name: a\n---\nname: b", \.name, "a"),
            ("{\"name\": \"a\"}", \.name, "a"),
        ]
    }

    @Test func `keys and values mean what they mean to etcd`() throws {
        for (text, setting, expected) in Self.spellings {
            let read = try configuration(text).get()
            #expect("\(read[keyPath: setting])" == expected, "\(text)")
        }
    }

    @Test(arguments: [
        ("<<: *a\nname: own", "own"),
        ("name: own\n<<: *a", "first"),
        ("<<: [*a, *b]", "first"),
        ("<<: *a\n<<: *b", "second"),
        ("<<: {<<: *b}", "second"),
        ("<<: *a\nname:", "default"),
        ("'<<': *a", "default"),
        ("!!merge '<<': *a", "first"),
    ])
    func `merge keys have the same precedence as in etcd`(text: String, name: String) throws {
        let read = try configuration("a: &a {name: first}\nb: &b {name: second}\n" + text).get()
        #expect(read.name == name)
    }

    @Test func `a merge key applies inside a group without a warning`() throws {
        let read = try configuration("socket-options: {<<: {reuse-port: true}}").get()
        #expect(read.reusesPort && read.remarks.isEmpty)
    }

    @Test(arguments: ["1", "", "[{}, 1]", "*list"])
    func `only mappings can be merged`(value: String) throws {
        let result = try configuration("x: &list [{name: a}]\n<<: \(value)")
        let error = try #require(throws: ProgramError.self) { try result.get() }
        #expect(error.description.hasPrefix("FILE:2: invalid YAML: << needs a mapping"))
    }

    @Test func `merges count against the limit on values`() throws {
        var text = "a0: &a0 {name: a}\n"
        for level in 0..<20 {
            text += "a\(level + 1): &a\(level + 1) {<<: [*a\(level), *a\(level)]}\n"
        }
        let result = try configuration(text)
        let error = try #require(throws: ProgramError.self) { try result.get() }
        #expect(error.description.hasSuffix("more than 100000 values"))
    }

    @Test func `a file is read however an editor saved it`() throws {
        let text = "\u{FEFF}name: n1\r\ndata-dir: /é\r\n"
        let wide = text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
        for bytes in [Array(text.utf8), wide] {
            let read = try configuration(saved: bytes).get()
            #expect(read.name == "n1" && read.dataDirectory == "/é")
        }
    }

    @Test func `everything wrong is told at once`() throws {
        let text = "max-wals: many\nname:\u{A0}a\npre-vote: 3\n"
        guard case .failure(let error) = try configuration(text) else {
            Issue.record("it was taken")
            return
        }
        #expect(
            error.description
                == "FILE:1: max-wals must be a whole number; FILE:2: found a no-break space (U+00A0):"
                + " type an ordinary space; FILE:3: pre-vote must be true or false"
        )
    }

    @Test(arguments: [
        (
            "name: a\n\tmax-wals: 3",
            "FILE:2: a tab indents this line, which YAML does not allow: type spaces"
        ),
        (
            "socket-options:\n\treuse-port: true\npre-vote: 3",
            "FILE:2: a tab indents this line, which YAML does not allow: type spaces; FILE:3: pre-vote"
                + " must be true or false"
        ),
        ("name: a\nname: b", "FILE:1: name is set twice; remove one"),
    ])
    func `a slip of the keyboard is no parser's business`(text: String, sentence: String) throws {
        guard case .failure(let error) = try configuration(text) else {
            Issue.record("\(text) was taken")
            return
        }
        #expect(error.description == sentence)
    }

    @Test func `a key that is no setting is told`() throws {
        let read = try configuration("name: a\nsnapshot-cuont: 5\n").get()
        #expect(read.remarks.count == 1)
        #expect(read.remarks[0].hasSuffix(":2: unknown setting snapshot-cuont is ignored"))
    }

    @Test(arguments: [
        "version: 3.5", "raft-read-timeout: 5s", "peer-cert-file: stale.crt",
        "client-cert-auth: true\nclient-transport-security: {client-cert-auth: false}",
    ])
    func `a key that etcd ignores does not prevent a start`(text: String) throws {
        let remarks = try configuration(text).get().remarks
        #expect(remarks.count == 1 && remarks[0].contains("is ignored"))
    }

    @Test(arguments: ["", "client-transport-security: {trusted-ca-file: ''}"])
    func `a CA outside its group still applies, with a warning`(group: String) throws {
        let remarks = try configuration("trusted-ca-file: ca.crt\n\(group)").get().remarks
        try #require(remarks.count == 2)
        #expect(remarks[0].hasSuffix("move it to client-transport-security.trusted-ca-file"))
        // Only a member that verifies clients warns about its plain URL.
        #expect(remarks[1].contains("does not use TLS"))
    }

    @Test(arguments: [
        ("data-dir: 2024.10", "2024.1", "2024.10"), ("name: 01", "1.etcd", "01.etcd"),
        ("wal-dir: no", "false", "no"), ("name: !!binary YQ==", "YQ==.etcd", "a.etcd"),
    ])
    func `a member stays in the directory that an earlier release chose`(
        text: String,
        old: String,
        new: String
    ) async throws {
        let directory = try TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        // The missing certificate ends the start after the settings are logged.
        let file = "\(text)\npeer-transport-security: {cert-file: none, key-file: none}"
        try Files.writeAtomically(file.utf8, to: "\(directory.path)/c.yaml")
        func log() async throws -> String {
            let script = #"cd "$1" && exec "$0" --config-file c.yaml"#
            let arguments = ["-c", script, try BuiltTool.path("ternd"), directory.path]
            return try await BuiltTool.run("/bin/sh", arguments).errors
        }
        #expect(try await log().contains(#"-dir":"\#(new)""#))
        try Files.makeDirectories("\(directory.path)/\(old)/member")
        let kept = try await log()
        #expect(kept.contains(#"-dir":"\#(old)""#) && !kept.contains("the intended text"))
        try Files.makeDirectories("\(directory.path)/\(new)/member")
        #expect(try await log().contains("used \(old), and both have files"))
    }

    @Test func `empty groups and empty files change nothing`() throws {
        #expect(try configuration("").get().name == "default")
        let text = """
            client-transport-security:
              cert-file:
              client-cert-auth: false
            peer-transport-security:
            """
        #expect(try configuration(text).get().name == "default")
    }

    @Test func `a file that is not there is an error of status 1`() {
        #expect {
            try Startup.read(arguments: ["--config-file=/nonesuch.yaml"], environment: [:])
        } throws: {
            ($0 as? ProgramError)?.description == "open /nonesuch.yaml: No such file or directory"
        }
    }
}
