import Platform
import TestSupport
import Testing

/// Systems with several leaders or several services, on members that only sleep.
@Suite struct ShardedSystemTests {
    private static let cluster = """
        apiVersion: tern/v1
        kind: Cluster
        name: shards
        system:
          name: shards
          client: [/usr/bin/python3, client.py]
          services:
            - name: db
              command: [sh, -c, 'echo "flags $*"; exec sleep 600', sh]
              init: [sh, -c, 'echo ok >"$TERN_SYSTEM_DIR/secret"']
              role: [sh, -c, 'case {name} in db3) echo replica ;; *) echo master ;; esac']
              leaders: several
            - name: other
              members: 1
              command: [sh, -c, 'echo "flags $* $(cat "$TERN_SYSTEM_DIR/secret")"; exec sleep 600', sh]
        """

    /// It keeps its sets in the shared directory.
    private static let client = """
        import json, os, sys
        os.chdir(os.environ["TERN_SYSTEM_DIR"])
        for line in sys.stdin:
            request = json.loads(line)
            with open("set" + request.get("key", ""), "a+") as file:
                if request["op"] == "add":
                    file.write(json.dumps(request["value"]) + "\\n")
                file.seek(0)
                values = [json.loads(value) for value in file]
            print(json.dumps({"id": request["id"], "outcome": "ok", "values": values}), flush=True)
        """

    private func shell(_ lines: String, cluster: String = Self.cluster) throws -> Shell {
        let shell = try Shell(
            experiment:
                "workload: {kind: set}\nrate: 20\nclientTimeout: 5s\nduration: 3s\n\(lines)",
            cluster: "./system.yaml"
        )
        try shell.write(cluster, to: "system.yaml")
        try shell.write(Self.client, to: "client.py")
        return shell
    }

    private func words(of result: ToolResult) -> String {
        (result.output + result.errors).replacing(/\s+/, with: " ")
    }

    @Test func `several leaders are no split brain, and each service gets its own flags`()
        async throws
    {
        let shell = try self.shell(
            "flags: {'other:b': 2}\nschedule: [{at: 1s, fault: kill db1, for: 500ms}]"
        )
        let result = try await shell.ternWithoutRoot("run try.yaml --flag a=1 --out run")
        #expect(result.status == 0, "\(self.words(of: result))")
        #expect(self.words(of: result).contains("the flag a reaches only the first service, db"))
        #expect(try Files.readText(shell.path("run/logs/db1.log")).contains("flags --a=1\n"))
        #expect(try Files.readText(shell.path("run/logs/other1.log")).contains("flags --b=2 ok\n"))
        #expect(try Files.readText(shell.path("run/history.jsonl")).contains("flag.other:b"))
    }

    @Test func `a key that refused the workload's last write is written again at the end`()
        async throws
    {
        let shell = try self.shell("")
        let refusal = """
                if request["op"] == "add" and request["key"] == "s0" and "last" not in request["value"]:
                    if os.path.exists("sets0") and os.path.getsize("sets0") > 100:
                        print(json.dumps({"id": request["id"], "outcome": "fail", "error": "full"}), flush=True)
                        continue
                with open(
            """
        try shell.write(Self.client.replacing("    with open(", with: refusal), to: "client.py")
        let result = try await shell.ternWithoutRoot("run try.yaml --out run")
        #expect(result.status == 0, "\(self.words(of: result))")
        let history = try Files.readText(shell.path("run/history.jsonl"))
        #expect(history.ranges(of: #""f":"retry""#).count == 1)
    }

    @Test(arguments: [
        ("schedule: [{at: 1s, fault: kill @leader}]", "has several leaders; name a member"),
        ("expectations: {newLeaderWithin: 1s}", "and one leader"),
        ("expectations: {services: [db]}", "names db, which needs the key role, and one leader"),
        ("expectations: {services: [other]}", "names other, which needs the key role"),
        ("expectations: {services: [third]}", "the services of shards are db, other"),
        ("flags: {'third:a': 1}", "names the service third"),
    ])
    func `what needs one leader or another service is refused`(
        _ lines: String,
        _ words: String
    ) async throws {
        let result = try await self.shell(lines).ternWithoutRoot("run try.yaml --dry-run")
        #expect(result.status == 64 && self.words(of: result).contains(words), "\(result.errors)")
    }

    @Test func `undeclared leaders are named while the lab waits`() async throws {
        // db2 resigns a while after the lab has begun to wait.
        let role =
            "case {name} in db1) echo master ;; *) [ -e resigned ] && echo replica || echo master ;; esac"
        let cluster = Self.cluster.replacing("      leaders: several\n", with: "")
            .replacing("case {name} in db3) echo replica ;; *) echo master ;; esac", with: role)
        let shell = try self.shell("", cluster: cluster)
        let resigning = "(until grep -qs several out; do sleep 0.2; done; touch resigned) &"
        let tern = try BuiltTool.path("tern")
        let result = try await BuiltTool.run(
            "/bin/sh",
            [
                "-c",
                "\(resigning) XDG_STATE_HOME=$PWD/state \(tern) run try.yaml >out 2>&1; kill $! 2>/dev/null; cat out",
            ],
            directory: shell.path(""),
            limit: .seconds(200)
        )
        let words = self.words(of: result)
        #expect(words.contains("waiting, because more than one member has the role"), "\(words)")
        #expect(
            words.contains(
                "(db1, db2, db3; if each leads a shard, give the service the key leaders: several)"
            )
        )
    }
}
