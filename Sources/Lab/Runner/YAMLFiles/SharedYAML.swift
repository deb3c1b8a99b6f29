import Yams

/// An experiment or a cluster file as others may see it: its variables have no values, which may be secrets.
///
/// Whoever runs such a file supplies them from the environment.
package enum SharedYAML {
    private static let note =
        "# A variable with the value null takes the caller's. Set it, or write its value here.\n"

    /// The text without the values of any `environment`.
    ///
    /// Only its leading comments stay. It is empty if the text may have variables, and is no YAML.
    package static func text(of text: String) -> String {
        guard text.contains(YAMLValue.environmentKey) else { return text }
        guard (try? StrictYAML.parse(text, file: "")) != nil,
            let root = try? Parser(yaml: text).singleRoot()
        else { return "" }
        let shared = Self.hidingValues(in: root)
        guard shared != root else { return text }
        let comments = text.split(separator: "\n").prefix { $0.hasPrefix("#") }
        let body = (try? serialize(node: shared, width: -1, allowUnicode: true)) ?? ""
        return comments.map { "\($0)\n" }.joined() + Self.note + body
    }

    private static func hidingValues(in node: Node) -> Node {
        switch node {
        case .sequence(let items):
            return Node(
                items.map { Self.hidingValues(in: $0) },
                items.tag,
                items.style
            )
        case .mapping(let entries):
            let pairs = entries.map { key, value -> (Node, Node) in
                guard key.string != YAMLValue.workloadKey else { return (key, value) }
                guard key.string == YAMLValue.environmentKey, let variables = value.mapping else {
                    return (key, Self.hidingValues(in: value))
                }
                let named = variables.map { name, _ in (name, Node("null", Tag(.null), .plain)) }
                return (key, Node(named, variables.tag, variables.style))
            }
            return Node(pairs, entries.tag, entries.style)
        case .scalar, .alias:
            return node
        }
    }
}

extension YAMLValue {
    fileprivate static let environmentKey = "environment"
    /// The requests of a user-defined workload may have a field of any name.
    fileprivate static let workloadKey = "workload"

    /// The variables that any `environment` in it names without a value.
    package var inheritedVariables: [String] {
        let own = self[Self.environmentKey]?.entries.filter { $0.value.content == .null } ?? []
        return own.map(\.key)
            + (self.entries.filter { $0.key != Self.workloadKey }.map(\.value) + self.items)
            .flatMap(\.inheritedVariables)
    }
}
