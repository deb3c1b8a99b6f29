/// A value in a configuration file, with its aliases and merge keys resolved.
struct YAMLNode {
    struct Scalar {
        let text: String
        /// Whether it is neither quoted nor a block of text.
        let isPlain: Bool
        let tag: String?
    }

    struct Pair {
        let key: YAMLNode
        let value: YAMLNode
    }

    enum Content {
        case scalar(Scalar)
        case sequence([YAMLNode], tag: String?)
        case mapping([Pair], tag: String?)
    }

    static let stringTag = "tag:yaml.org,2002:str"

    let content: Content
    /// From 1; an alias has the line of its anchor.
    let line: Int
    var isAlias = false

    var scalar: Scalar? {
        if case .scalar(let scalar) = self.content { scalar } else { nil }
    }

    var sequence: [YAMLNode]? {
        if case .sequence(let items, _) = self.content { items } else { nil }
    }

    var mapping: [Pair]? {
        if case .mapping(let pairs, _) = self.content { pairs } else { nil }
    }

    var isMergeKey: Bool {
        guard let scalar = self.scalar, scalar.text == "<<", !self.isAlias else { return false }
        guard let tag = scalar.tag else { return scalar.isPlain }
        return tag == "!" || tag == "tag:yaml.org,2002:merge"
    }

    var isNull: Bool {
        guard let scalar = self.scalar, scalar.isPlain else { return false }
        return PlainScalar(plain: scalar.text) == .nothing
    }
}
