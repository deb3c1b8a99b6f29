import Basics

/// Prints what happened to a key as `--output` asks.
struct V2Printer {
    static let form = Option(
        "output",
        .text("FORM"),
        "Output format.",
        standard: "simple",
        others: ["o"],
        choices: ["simple", "extended", "json"]
    )

    private let form: String
    var isSimple: Bool { self.form == "simple" }

    init(_ invocation: Invocation) throws(Failure) {
        self.form = invocation.text(Self.form)
        guard Self.form.choices.contains(self.form) else {
            let known = Self.form.choices.joined(separator: ", ")
            throw Failure(
                v2: "unsupported output format: \(self.form) is not one of \(known)",
                .usage
            )
        }
    }

    func show(_ reply: V2Client.Reply) {
        let (node, before) = (reply.json["node"], reply.json["prevNode"])
        let (value, previous) = (node["value"].text, "PrevNode.Value: \(before["value"].text)")
        let isDeletion = reply.json["action"].text == "delete"
        switch self.form {
        case "simple": Console.print(isDeletion ? previous : value)
        case "extended":
            var lines = [
                "Key: \(node["key"].text)", "Created-Index: \(node["createdIndex"].whole)",
                "Modified-Index: \(node["modifiedIndex"].whole)",
            ]
            if !before.isNull { lines.append(previous) }
            lines += ["TTL: \(node["ttl"].whole)", "Index: \(reply.index)"]
            if !isDeletion { lines += ["", value] }
            Console.print(lines.joined(separator: "\n"))
        default:
            let all: [(String, JSONText)] = [
                ("action", reply.json["action"]), ("node", Self.filled(node)),
                ("prevNode", Self.filled(before)),
            ]
            Console.print(JSONText.object(all).compact(.go))
        }
    }

    /// A node as etcdctl writes it: with the members that the store leaves out when they are empty.
    private static func filled(_ node: JSONText) -> JSONText {
        guard !node.isNull else { return .null }
        func given(_ name: String) -> [(String, JSONText)] {
            node[name].isNull ? [] : [(name, node[name])]
        }
        let children: JSONText =
            node["nodes"].isNull ? .null : .array(node["nodes"].items.map(self.filled))
        var members: [(String, JSONText)] = [("key", .string(node["key"].text))] + given("dir")
        members += [("value", .string(node["value"].text)), ("nodes", children)]
        members += ["createdIndex", "modifiedIndex"].map { ($0, .integer(node[$0].whole)) }
        return .object(members + given("expiration") + given("ttl"))
    }
}
