import Foundation
import Glibc
import Platform
import RunSets
import TestSupport
import Testing

/// Runs with the user's own generator and checker, on the system of `tern init --system`.
@Suite struct OwnWorkloadTests {
    private static let generator = """
        import itertools, json, os, sys, time
        for n in itertools.count():
            STEP
            print(json.dumps({"op": "write", "key": "k", "value": str(n), "big": 2**70}))
            print(json.dumps({"op": "read", "key": "k", "readOnly": True}))
        """
    private static let confirming = #"echo '{"checked":"p"}'"#

    private func shell(
        workload: String = "",
        keys: String = "",
        hasCanary: Bool = false,
        step: String = "pass",
        checker: String = Self.confirming
    ) async throws -> Shell {
        let shell = try Shell(
            experiment: """
                workload: {kind: own, generate: [python3, generate.py], check: [sh, check.sh], \(workload)}
                rate: 30
                clients: 2
                clientTimeout: 5s
                duration: 2s
                \(keys)
                """,
            cluster: "./system.yaml",
            hasCanary: hasCanary
        )
        try shell.write(try await shell.succeed("init", "--system").output, to: "system.yaml")
        try shell.write(Self.generator.replacing("STEP", with: step), to: "generate.py")
        try shell.write(checker, to: "check.sh")
        return shell
    }

    private func expect(_ result: ToolResult, _ status: Int32, _ text: String) {
        let words = (result.output + result.errors).replacing(/\s+/, with: " ")
        #expect(result.status == status && words.contains(text), "\(text): \(words)")
    }

    private func operations(_ shell: Shell) throws -> [[String: Any]] {
        try Files.readText(shell.path("run/operations.jsonl")).split(separator: "\n").map {
            try #require(JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
        }
    }

    @Test func `the checker gets every request as it was printed, and a reader runs nothing`()
        async throws
    {
        let shell = try await self.shell(
            workload:
                "first: [{op: write, key: k, value: start}], final: [{op: read, key: k, readOnly: true}]",
            keys:
                "sequential: true\nschedule: [{at: 500ms, fault: kill db1, for: 500ms}]",
            hasCanary: true,
            checker: "echo ran >>trace; \(Self.confirming)"
        )
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        self.expect(result, 0, "\"p\" holds (1 check)")
        #expect(result.output.contains(/kill db1\*? .* \d+(\.\d+)? m?s/))
        let operations = try self.operations(shell)
        let phases = operations.compactMap { $0["phase"] as? String }
        #expect(phases.first == "first" && phases.suffix(3) == ["load", "final", "final"])
        #expect(operations.allSatisfy { $0["key"] as? String == "k" })
        #expect(Set(operations.compactMap { $0["client"] as? Int }) == [1, 2])
        let lastWrite =
            operations.last { $0["op"] as? String == "write" }?["request"] as? [String: Any]
        #expect(operations.last?["value"] as? String == lastWrite?["value"] as? String)
        #expect(
            try Files.readText(shell.path("run/operations.jsonl")).contains(
                "\"big\":1180591620717411303424"
            )
        )
        for command in ["check run", "check run/history.jsonl", "report run"] {
            #expect(try await shell.ternWithoutRoot(command).status == 0)
        }
        #expect(try Files.readText(shell.path("trace")) == "ran\n")
    }

    @Test func `only a checker that works decides`() async throws {
        let claim = #"echo '{"violated":"p","text":"<script>\u001b","witness":[1]}'"#
        let shell = try await self.shell(
            workload: "checkTimeout: 1s",
            checker: "\(Self.confirming); exec sleep 600"
        )
        self.expect(
            try await shell.ternWithoutRoot("run try.yaml --out run"),
            2,
            "did not finish within 1s"
        )
        let cases: [(String, Int32, String)] = [
            (#"printf '\357\273\277{"checked":"p"}\r\n\n{"checked":"p"}'"#, 0, "(2 checks)"),
            ("sleep 600 & \(Self.confirming)", 0, "(1 check)"),
            (#"echo '{"checked":"p","violated":null,"text":""}'"#, 0, "(1 check)"),
            (#"echo '{"checked":"p","ok":false}'"#, 2, #"has no field "ok""#),
            ("true", 2, "checked nothing"),
            (
                "\(Self.confirming); echo broken >&2; exit 3", 2,
                "exit status 3 instead of 0; its error output ends with: broken"
            ),
            ("echo debug", 2, "one JSON object): debug"),
            (
                #"echo '{"undecided":"p","text":"too hard"}'; "# + Self.confirming, 2,
                "could not decide \"p\": too hard."
            ),
            (#"echo '{"violated":"p","witness":[99999]}'"#, 2, "there is no operation 99999"),
            ("\(claim); exit 1", 2, "claim on \"p\" does not count"),
            (
                #"echo '{"undecided":"q"}'; grep -q '"ok"' || exit 0; "# + claim, 1,
                #"is violated: <script>\u{1b}."#
            ),
            (claim, 1, "The checker may be wrong"),
        ]
        for (script, status, text) in cases {
            try shell.write(script, to: "other.sh")
            let result = try await shell.tern("check", "run", "--checker", "sh other.sh")
            self.expect(result, status, text)
            #expect(result.output.contains("may be wrong") == (script == claim))
        }
    }

    @Test func `each violated property is a symptom, and its text stays text`() async throws {
        let shell = try await self.shell(
            checker:
                #"echo '{"violated":"lost-write","text":"<b>x</b>","witness":[3,4]}'; echo '{"violated":"q"}'"#
        )
        self.expect(
            try await shell.ternWithoutRoot("run try.yaml --out run -v"),
            1,
            "witness: operation 3"
        )
        #expect(
            try Symptom.all(ofRun: shell.path("run")).map(\.name) == [
                "checker:lost-write", "checker:q",
            ]
        )
        for name in ["report.html", "junit.xml"] {
            let text = try Files.readText(shell.path("run/\(name)"))
            #expect(text.contains("&lt;b&gt;x") && !text.contains("<b>x"), "\(name)")
        }
    }

    /// Replaces the system's client with a Python expression that answers the request `r`.
    private func answer(with expression: String, in shell: Shell) throws {
        let system = try Files.readText(shell.path("system.yaml"))
        let start = try #require(system.firstRange(of: "\n  client:")).lowerBound
        try shell.write(
            system[..<start] + "\n  client: [python3, answer.py]\n",
            to: "system.yaml"
        )
        try shell.write(
            """
            import json, os, sys, time
            for r in map(json.loads, sys.stdin):
                answer = {"outcome": "ok"} if r["op"] == "open" else \(expression)
                print(json.dumps({"id": r["id"], **answer}), flush=True)
            """,
            to: "answer.py"
        )
    }

    @Test func `a client has one process throughout, and gets each request of a cycle`()
        async throws
    {
        let shell = try await self.shell(workload: "final: [{op: read, key: k, readOnly: true}]")
        try self.answer(with: #"{"outcome": "ok", "value": os.getpid()}"#, in: shell)
        self.expect(try await shell.ternWithoutRoot("run try.yaml --out run"), 0, "Holds")
        let load = try self.operations(shell).filter { $0["phase"] as? String == "load" }
        let clients = Dictionary(grouping: load) { $0["client"] as? Int }
        // Two seconds at a rate of 30, and then a wait for the final requests.
        let summary = try Files.readText(shell.path("run/summary.md"))
        let throughput = try #require(summary.firstMatch(of: /(\d+) ok\/s/)).1
        #expect(Int(throughput) ?? 0 > 14)
        // Two clients and a cycle of two requests, without those of the probes.
        for own in clients.values {
            #expect(Set(own.dropFirst(3).dropLast(3).map { $0["op"] as? String }).count == 2)
        }
        #expect(clients.values.map { Set($0.map { $0["value"] as? Int }).count } == [1, 1])
    }

    @Test func `a request that always aborts does not hold`() async throws {
        let shell = try await self.shell(step: #"print('{"op": "transfer"}')"#)
        try self.answer(
            with:
                #"{"outcome": "fail", "conflict": True, "error": "no"} if r["op"] == "transfer" else {"outcome": "ok"}"#,
            in: shell
        )
        self.expect(try await shell.ternWithoutRoot("run try.yaml"), 2, "transfer")
    }

    @Test func `a final request may take longer than those of the load`() async throws {
        let shell = try await self.shell(workload: "final: [{op: drain}]")
        try self.answer(
            with: #"r["op"] == "drain" and time.sleep(7) or {"outcome": "ok"}"#,
            in: shell
        )
        self.expect(try await shell.ternWithoutRoot("run try.yaml"), 0, "Holds")
    }

    @Test func `a kind of request that never works again is found after the load`() async throws {
        let shell = try await self.shell(
            workload: "final: [{op: total, readOnly: true}]",
            keys: "schedule: [{at: 1500ms, fault: pause db1}]",
            step: #"print('{"op": "incr"}')"#
        )
        let isLocked =
            #"r["op"] == "incr" and '"event":"fault"' in open("run/history.jsonl").read()"#
        try self.answer(
            with: #"{"outcome": "fail", "error": "locked"} if \#(isLocked) else {"outcome": "ok"}"#,
            in: shell
        )
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        self.expect(result, 2, #"The request "incr" worked at first"#)
        // The repeated requests follow the final ones, and the checker does not get them.
        let history = try Files.readText(shell.path("run/history.jsonl")).split(separator: "\n")
        #expect(history.last { $0.contains(#""type":"invoke""#) }?.contains("probe") == true)
        let input = try Files.readText(shell.path("run/operations.jsonl")).split(separator: "\n")
        #expect(input.last?.contains(#""op":"total""#) == true)
    }

    @Test func `the checker's files and another checker's report describe the real outcomes`()
        async throws
    {
        let shell = try await self.shell(checker: #"cat >analysis; echo '{"violated":"p"}'"#)
        self.expect(try await shell.ternWithoutRoot("run try.yaml --out run"), 1, "is violated")
        #expect(try Files.readText(shell.path("analysis")).contains(#""outcome":"ok""#))

        let history = try Files.readText(shell.path("run/history.jsonl"))
        try shell.write(#"echo '{"violated":"zebra"}'"#, to: "other.sh")
        let check = try await shell.tern("check", "run", "--checker", "sh other.sh")
        self.expect(check, 1, "tern report run --checker 'sh other.sh'")
        self.expect(try await shell.tern("report", "run", "--checker", "sh other.sh"), 1, "zebra")
        for name in ["report.html", "junit.xml", "verdict.json"] {
            #expect(try Files.readText(shell.path("run/\(name)")).contains("zebra"), "\(name)")
        }
        #expect(try Files.readText(shell.path("run/history.jsonl")) == history)
    }

    @Test func `no claim counts without the final answer`() async throws {
        let shell = try await self.shell(
            workload: "final: [{op: add, key: [not, a, text]}], finalTimeout: 2s",
            checker: #"echo '{"violated":"kept"}'"#
        )
        self.expect(try await shell.ternWithoutRoot("run try.yaml"), 2, "The final request \"add\"")
    }

    @Test(arguments: [
        ("if n == 0: sys.exit('no idea')", 3, "ends with: no idea"),
        ("if n == 0: print('{\"id\": 1, \"op\": \"x\"}')", 3, "\"id\" belongs to the lab"),
        ("if n == 12: sys.exit(0)", 2, "ended with exit status 0 before the run did"),
        ("if n == 12: time.sleep(600)", 2, "no request for 5 s"),
        (
            #"if n == 12: os.system("until grep -qs phase.*load run/history.jsonl; do sleep .05; done; sleep 2.5")"#,
            2, "The generator delayed a request"
        ),
    ])
    func `a flawed generator is no outage`(
        _ step: String,
        _ status: Int32,
        _ text: String
    ) async throws {
        let shell = try await self.shell(keys: "expectations: {writeOutage: 1s}", step: step)
        self.expect(try await shell.ternWithoutRoot("run try.yaml --out run"), status, text)
    }

    @Test func `a generator has its seed, and sees each client's last answer`() async throws {
        let shell = try await self.shell(workload: "answers: true")
        try shell.write(
            """
            import json, os, sys
            for question in map(json.loads, sys.stdin):
                last = question["last"] or {"id": None}
                print(json.dumps({"op": "write", "key": "k", "value": os.environ["TERN_SEED"],
                                  "asked": question["client"], "after": last["id"]}))
            """,
            to: "generate.py"
        )
        var seeds: [String?] = []
        for seed in [1, 1, 2] {
            try Files.remove(shell.path("run"))
            self.expect(
                try await shell.ternWithoutRoot("run try.yaml --out run --seed \(seed)"),
                0,
                "Holds"
            )
            var last: [Int?: Int] = [:]
            let operations = try self.operations(shell)
            for operation in operations {
                let client = operation["client"] as? Int
                #expect(
                    operation["asked"] as? Int == client
                        && operation["after"] as? Int == last[client]
                )
                last[client] = operation["id"] as? Int
            }
            seeds.append((operations[0]["request"] as? [String: Any])?["value"] as? String)
        }
        #expect(seeds[0] == seeds[1] && seeds[0] != seeds[2])
    }

    @Test(arguments: [
        ("keys: 3", "", "keys does not apply"),
        ("first: [{name: x}]", "", "a request needs \"op\""),
        ("directory: nowhere", "", "cannot run"),
        ("", "expectations: {lostAcks: 0}", "lostAcks needs a built-in workload"),
        ("", "schedule: assessment", "an assessment needs a built-in workload"),
        ("", "schedule: [{at: 1s, fault: clock db1 --rate 2}]", "write it like"),
    ])
    func `what cannot work is refused`(
        _ workload: String,
        _ keys: String,
        _ text: String
    ) async throws {
        let shell = try await self.shell(workload: workload, keys: keys)
        self.expect(try await shell.ternWithoutRoot("run try.yaml --dry-run"), 64, text)
    }

    @Test(
        .enabled(if: TestMachine.hasRecentKernel, "needs Linux 5.19"),
        .enabled(if: TestMachine.isX86, "needs x86-64"),
        arguments: [
            ("lock", "", 1), ("lock", "--setting lease=7200", 0), ("queue", "", 1),
            ("queue", "--flag appendfsync=always", 0),
        ]
    )
    func `the examples on Redis give their verdicts`(
        _ name: String,
        _ option: String,
        _ status: Int32
    ) async throws {
        try await Shell.use { shell in
            // Debian's redis-tools has the server under another name, and starts no service.
            let server = try #require(
                Executables.find("redis-check-rdb"),
                "run scripts/prepare test"
            )
            #expect(symlink(server, shell.path("redis-server")) == 0)
            let file = "\(BuiltTool.repository())/examples/own-workloads/\(name).yaml"
            let result = try await shell.tern(
                ["run", file] + option.split(separator: " ").map(String.init),
                with: ["PATH": "\(shell.scratch.path):\(Environment.get("PATH") ?? "")"]
            )
            self.expect(result, status, "The checker says")
        }
    }
}
