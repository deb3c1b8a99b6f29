import Basics
import Platform

/// The commands that wait for changes of v2's keys.
enum V2Watching {
    static let commands = [watch, execute]

    private static let after = Option(
        "after-index",
        .integer,
        "Watch for changes after this index."
    )
    private static let forever = Option(
        "forever",
        .boolean,
        "Keep watching after the first change.",
        others: ["f"]
    )

    private static let watch = Command(
        name: "watch",
        operands: "KEY",
        summary: "Wait for a key to change, and print it",
        example: "--api-version 2 watch --forever --recursive /config",
        options: [forever, after, V2Keys.recursive]
    ) { invocation in
        let printer = try V2Printer(invocation)
        try await follow(V2Keys.key(invocation), invocation) { reply in
            let node = reply.json["node"]
            guard !node["dir"].isTrue else { return true }
            if invocation.isOn(V2Keys.recursive) {
                Console.print("[\(reply.json["action"].text)] \(node["key"].text)")
            }
            printer.show(reply)
            return invocation.isOn(forever)
        }
    }

    private static let execute = Command(
        name: "exec-watch",
        operands: "KEY -- COMMAND...",
        summary: "Run a command for each change of a key",
        details: """
            COMMAND runs with ETCD_WATCH_ACTION, ETCD_WATCH_MODIFIED_INDEX, ETCD_WATCH_KEY \
            and ETCD_WATCH_VALUE set. The next change is handled after it exits.
            """,
        example: "exec-watch /config -- systemctl reload app",
        options: [after, V2Keys.recursive]
    ) { invocation in
        var words = invocation.operands
        guard words.count >= 2 else {
            throw Failure(v2: "key and command to exec required", .usage)
        }
        // Without the separator, etcdctl takes the last word for the key.
        let key = (invocation.separator ?? 0) > 0 ? words.removeFirst() : words.removeLast()
        try await follow(key, invocation) { reply in
            let node = reply.json["node"]
            guard !node["dir"].isTrue else {
                Console.note("Ignored dir \(node["key"].text) change")
                return true
            }
            let variables = [
                "ETCD_WATCH_ACTION": reply.json["action"].text,
                "ETCD_WATCH_MODIFIED_INDEX": "\(node["modifiedIndex"].whole)",
                "ETCD_WATCH_KEY": node["key"].text, "ETCD_WATCH_VALUE": node["value"].text,
            ]
            _ = try await Subprocess.run(words.map(\.text), adding: variables)
            return true
        }
    }

    /// Gives `body` each change, for as long as it says true.
    private static func follow(
        _ key: [UInt8],
        _ invocation: Invocation,
        _ body: (V2Client.Reply) async throws -> Bool
    ) async throws {
        let client = try V2Client(invocation)
        Interruption.endWell()
        var last = invocation.integer(self.after)
        while true {
            let query: [V2Client.Field] = [
                ("wait", Array("true".utf8)), invocation.field("recursive", V2Keys.recursive),
                ("waitIndex", last > 0 ? Array("\(UInt64(last) + 1)".utf8) : nil),
            ]
            let reply = try await client.key("GET", key, query: query, timeout: .year)
            if reply.json.isNull {
                // A member that ends answers without a body; nothing has happened since it was asked.
                last = max(last, Int64(reply.index) ?? 0)
                try await Task.sleep(for: .milliseconds(100))
                continue
            }
            last = reply.json["node"]["modifiedIndex"].whole
            guard try await body(reply) else { return }
        }
    }
}
