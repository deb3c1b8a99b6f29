import Basics

/// The value that one key of a configuration file gives a flag.
struct ConfigurationSetting {
    struct Mistake: Error {
        let sentence: String
    }

    /// The flags of the kind text for which `1e3` means 1000.
    ///
    /// The IDs of a cluster derive from its token, so every release must read that alike.
    private static let numericFlags: Set = [
        "auto-compaction-retention", "compat-version", "initial-cluster-token",
    ]

    let flag: String
    /// The key, behind those of its groups.
    let place: String
    let line: Int
    /// As on a command line.
    let value: String
    /// The value up to ternd 0.4.0, which rewrote numbers and did not decode `!!binary`; nil if it is the same.
    let formerValue: String?

    /// Nil for a null value.
    init?(_ flag: Flag, _ node: YAMLNode, at place: String) throws(Mistake) {
        if node.scalar.map(PlainScalar.init) == .nothing { return nil }
        let former = Self.text(of: node, for: flag) { PlainScalar($0).words }
        let written = Self.text(of: node, for: flag) { scalar in
            let isNumeric = Self.numericFlags.contains(flag.name) && !scalar.isBinary
            return isNumeric ? PlainScalar(scalar).words : scalar.decodedText
        }
        guard let former else {
            let remedy = node.scalar?.isPlain == false ? ", without quotes" : ""
            throw Mistake(sentence: "\(place) must be \(flag.demand)\(remedy)")
        }
        guard let written else {
            throw Mistake(sentence: "\(place) has a !!binary value that is not text in base64")
        }
        if !written.isEmpty, let refusal = flag.refusal(of: written) {
            throw Mistake(
                sentence: "invalid value \(refusal.value) for \(place): \(refusal.reason)"
            )
        }
        self.flag = flag.name
        self.place = place
        self.line = node.line
        self.value = written
        self.formerValue = former != written && flag.refusal(of: former) == nil ? former : nil
    }

    /// Nil if the node is of another kind than the flag; `read` gives the text of a scalar.
    private static func text(
        of node: YAMLNode,
        for flag: Flag,
        read: (YAMLNode.Scalar) -> String?
    ) -> String? {
        if let items = node.sequence {
            let words = items.compactMap { $0.scalar.flatMap(read) }
            return flag.takesText && words.count == items.count ? words.joined(separator: ",") : nil
        }
        guard let scalar = node.scalar else { return nil }
        let typed = PlainScalar(scalar)
        return switch flag.kind {
        case .text, .list, .urls, .choice, .features, .numberOrAuto: read(scalar)
        case .boolean: if case .boolean(let boolean) = typed { "\(boolean)" } else { nil }
        case .signed, .unsigned, .unsigned32: typed.whole.map { "\($0)" }
        case .duration: typed.whole.map { "\($0)ns" }
        }
    }
}

extension YAMLNode.Scalar {
    fileprivate var isBinary: Bool { self.tag == "tag:yaml.org,2002:binary" }

    /// Nil if it is binary, and not text in base64.
    fileprivate var decodedText: String? {
        guard self.isBinary else { return self.text }
        let digits = Array(self.text.filter { !$0.isNewline }.utf8)
        guard let bytes = Base64.decode(digits, .strict), !bytes.contains(0) else { return nil }
        return String(validating: bytes, as: UTF8.self)
    }
}

extension Flag {
    /// Whether a file may give its value as text, and so as a list of texts.
    fileprivate var takesText: Bool {
        switch self.kind {
        case .text, .list, .urls, .choice, .features: true
        case .boolean, .signed, .unsigned, .unsigned32, .duration, .numberOrAuto: false
        }
    }

    /// What its value in a file must be, behind "must be".
    fileprivate var demand: String {
        switch self.kind {
        case .text, .choice, .urls, .features: "text"
        case .list: "a string or a list of strings"
        case .boolean: "true or false"
        case .signed, .unsigned, .unsigned32: "a whole number"
        case .numberOrAuto: "a whole number or auto"
        case .duration: "a whole number of nanoseconds"
        }
    }
}
