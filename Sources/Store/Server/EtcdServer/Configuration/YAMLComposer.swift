import YAMLChecks

/// Builds the tree of a YAML document.
///
/// Yams would add Foundation and ICU to `ternd`; see "No Foundation in ternd" in
/// `Sources/Store/README.md`.
struct YAMLComposer {
    enum Failure: Error {
        case limit(YAMLLimits.Violation)
        case syntax(line: Int, problem: String)
        case duplicateKeys(line: Int, names: [String])
    }

    private let parser: YAMLEventParser
    private var anchors: [String: YAMLNode] = [:]

    private init(_ text: String) {
        self.parser = YAMLEventParser(text)
    }

    /// Returns nil if the text has no document.
    static func firstDocument(in text: String) throws(Failure) -> YAMLNode? {
        // The limits bound the recursion, and the work of merging and comparing keys through aliases.
        do {
            try YAMLLimits.check(text)
        } catch {
            throw .limit(error)
        }
        var composer = Self(text)
        return try composer.nodes().first
    }

    /// The nodes up to the end of the open collection or document.
    private mutating func nodes() throws(Failure) -> [YAMLNode] {
        var nodes: [YAMLNode] = []
        while let node = try self.nextNode() { nodes.append(node) }
        return nodes
    }

    private mutating func nextNode() throws(Failure) -> YAMLNode? {
        guard let event = try self.nextEvent() else { return nil }
        let content: YAMLNode.Content
        switch event.kind {
        case .collectionEnd: return nil
        case .alias(let name):
            guard var node = self.anchors[name] else {
                throw .syntax(line: event.line, problem: "found undefined alias")
            }
            node.isAlias = true
            return node
        case .scalar(var text, let isPlain):
            // The lab's parser also drops a byte order mark at the start of a value.
            if text.unicodeScalars.first == "\u{FEFF}" { text.unicodeScalars.removeFirst() }
            content = .scalar(.init(text: text, isPlain: isPlain, tag: event.tag))
        case .sequenceStart: content = .sequence(try self.nodes(), tag: event.tag)
        case .mappingStart: content = .mapping(try self.pairs(), tag: event.tag)
        }
        let node = YAMLNode(content: content, line: event.line)
        if let anchor = event.anchor { self.anchors[anchor] = node }
        return node
    }

    private func nextEvent() throws(Failure) -> YAMLEvent? {
        do {
            return try self.parser.next()
        } catch {
            throw .syntax(line: error.line, problem: error.problem)
        }
    }

    private mutating func pairs() throws(Failure) -> [YAMLNode.Pair] {
        var pairs: [YAMLNode.Pair] = []
        while let key = try self.nextNode(), let value = try self.nextNode() {
            pairs.append(.init(key: key, value: value))
        }
        let keys = pairs.map(\.key).filter { !$0.isMergeKey }
        let duplicates = Dictionary(grouping: keys, by: KeyIdentity.init).values
            .filter { $0.count > 1 }
            .map { (name: $0[0].scalar?.text ?? "a key", line: $0[0].line) }
            .sorted { $0 < $1 }
        if let first = duplicates.first {
            throw .duplicateKeys(line: first.line, names: duplicates.map(\.name))
        }
        if keys.count == pairs.count { return pairs }
        return try Self.applyingMerges(in: pairs)
    }

    /// Replaces each merge key with the pairs of its mappings, in descending order of precedence.
    ///
    /// As in etcd, and unlike in the YAML specification, a merge overrides the keys above it.
    private static func applyingMerges(in pairs: [YAMLNode.Pair]) throws(Failure) -> [YAMLNode.Pair]
    {
        var candidates: [YAMLNode.Pair] = []
        for pair in pairs.reversed() {
            guard pair.key.isMergeKey else {
                candidates.append(pair)
                continue
            }
            var sources = [pair.value]
            // etcd refuses an alias of a list.
            if let items = pair.value.sequence, !pair.value.isAlias { sources = items }
            for source in sources {
                guard let mapping = source.mapping else {
                    let problem = "<< needs a mapping, an alias of a mapping, or a list of these"
                    throw .syntax(line: pair.key.line, problem: problem)
                }
                candidates += mapping
            }
        }
        var seen: Set<KeyIdentity> = []
        return candidates.filter { seen.insert(KeyIdentity($0.key)).inserted }
    }
}

/// Equal for two spellings of one key, such as `name` and `"name"`, but not for `1` and `"1"`.
private enum KeyIdentity: Hashable {
    case scalar(String, tag: String?)
    case sequence([KeyIdentity], tag: String?)
    case mapping([KeyIdentity], tag: String?)

    init(_ node: YAMLNode) {
        switch node.content {
        case .scalar(let scalar): self = .scalar(scalar.text, tag: Self.tag(of: scalar))
        case .sequence(let items, let tag): self = .sequence(items.map(Self.init), tag: tag)
        case .mapping(let pairs, let tag):
            self = .mapping(pairs.flatMap { [Self($0.key), Self($0.value)] }, tag: tag)
        }
    }

    /// Nil for a plain scalar that may be a number, a date, a Boolean or null, which names no setting.
    private static func tag(of scalar: YAMLNode.Scalar) -> String? {
        if let tag = scalar.tag { return tag == "!" ? YAMLNode.stringTag : tag }
        guard scalar.isPlain else { return YAMLNode.stringTag }
        guard let first = scalar.text.first, first.isLetter, case .text = PlainScalar(scalar) else {
            return nil
        }
        return YAMLNode.stringTag
    }
}
