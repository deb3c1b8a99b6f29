package import Histories

/// A start or an exit of an instance of the user's program, or a `tern:` line that it printed.
package struct ProgramEvent: RunEvent, Hashable {
    package enum Kind: String, Sendable {
        case started
        /// The process ended by itself. `number` is its status, or 128 plus its signal.
        case exited
        /// The process ended after the lab's SIGTERM; `number` is as for `exited`.
        case stopped
        /// The process ended by itself, and its restart policy starts it again.
        case restarting
        /// The lab killed the process.
        case killed
        /// The process did not exit within the time that it was given.
        case overdue
        case claim, act, release, note
        /// The value that the program believes a key to have, and a key that it keeps in the store.
        case value, registered
        /// Any other line with `tern:`. It may be a piece of a line for the lab, so no violation may rest on a missing one.
        case malformed
        /// An empty line after one for the lab, as when another thread has written before its line feed.
        case emptyLine
    }

    package static let eventName = "program"

    /// When the lab observed it, in nanoseconds since the start of the run.
    package var time: Int64
    package var instance: String
    package var kind: Kind
    /// The name of the resource, the text of a note, or the description of an exit.
    package var text: String
    /// The fencing token of a claim, or the resource's sequence number of an action.
    package var number: Int64?
    /// The last lines that a failed instance printed.
    package var output: [String] = []

    package init(
        _ kind: Kind,
        of instance: String,
        at time: Int64,
        text: String = "",
        number: Int64? = nil
    ) {
        self.time = time
        self.instance = instance
        self.kind = kind
        self.text = text
        self.number = number
    }

    /// Parses a line of output; nil if it is not addressed to the lab.
    package init?(line: String, of instance: String, at time: Int64) {
        let words = Self.words(of: line)
        guard words.contains(where: Self.isMarked) else { return nil }
        let reports = Self.reports(among: words)
        guard let (position, kind) = reports.first, reports.count == 1, position == 0,
            words[0].lowercased() == "tern:"
        else {
            self.init(.malformed, of: instance, at: time, text: words.joined(separator: " "))
            return
        }
        let number = words.count == 4 ? Int64(words[3]) : nil
        if kind == .note || kind == .value && words.count > 2 {
            self.init(kind, of: instance, at: time, text: words[2...].joined(separator: " "))
        } else if words.count == 3 || number != nil {
            self.init(kind, of: instance, at: time, text: String(words[2]), number: number)
        } else {
            self.init(.malformed, of: instance, at: time, text: words.joined(separator: " "))
        }
    }

    private static func words(of line: String) -> [Substring] {
        line.split(whereSeparator: \.isWhitespace)
    }

    /// Whether a word has the `tern:` with which a line for the lab begins.
    ///
    /// A string in an open call is source code, as in a stack trace. "pattern:" is the one common word that ends alike.
    private static func isMarked(_ word: Substring) -> Bool {
        guard word.utf8.contains(UInt8(ascii: ":")) else { return false }
        let word = word.lowercased()
        return word.ranges(of: "tern:").contains { mark in
            let before = word[..<mark.lowerBound]
            let open = before.reversed().prefix { $0 != ")" }
            let isCode = open.contains { $0 == "(" } && open.contains { "\"'`".contains($0) }
            return !isCode && !before.hasSuffix("pat")
        }
    }

    /// The places at which `tern:` is followed by the kind of a line for the lab.
    private static func reports(among words: [Substring]) -> [(position: Int, kind: Kind)] {
        words.indices.dropLast().compactMap { position in
            guard words[position].lowercased().hasSuffix("tern:"), Self.isMarked(words[position]),
                let kind = Kind(rawValue: words[position + 1].lowercased()),
                [.claim, .act, .release, .note, .value, .registered].contains(kind)
            else { return nil }
            return (position, kind)
        }
    }

    /// Whether it is a malformed line that names one of these kinds, so that their check cannot hold either.
    package func names(_ kinds: [Kind]) -> Bool {
        self.kind == .malformed
            && Self.reports(among: Self.words(of: self.text)).contains { kinds.contains($0.kind) }
    }

    /// A sentence that says why the lab does not rely on this line.
    package var complaint: String {
        let line = self.kind == .malformed ? self.text : "tern: \(self.kind.rawValue) \(self.text)"
        let problem =
            self.kind == .malformed ? "the lab cannot read" : "may be joined to other output"
        let mark = line.firstRange(of: "tern:")?.lowerBound ?? line.startIndex
        let excerpt = "\(line[..<mark].suffix(60))\(line[mark...].prefix(200))"
        return "\(self.instance) printed \"\(excerpt)\", which \(problem)."
            + " Print each such line alone, in one write, with only its documented words."
    }

    /// Escapes the control characters of the program's text, which verdicts quote.
    package init?(_ event: LabEvent) {
        guard event.name == Self.eventName, let instance = event["instance"],
            let kind = event["kind"].flatMap(Kind.init(rawValue:))
        else { return nil }
        let number = event["number"].flatMap { Int64($0) }
        let text = event["text"]?.escapingControls ?? ""
        self.init(kind, of: instance, at: event.time, text: text, number: number)
        self.output = (event["output"] ?? "").split(separator: "\n").map(\.escapedLogLine)
    }

    package var fields: [LabEvent.Field] {
        var fields: [LabEvent.Field] = [
            .init("instance", self.instance), .init("kind", self.kind.rawValue),
        ]
        if !self.text.isEmpty { fields.append(.init("text", self.text)) }
        if let number = self.number { fields.append(.init("number", "\(number)")) }
        if !self.output.isEmpty {
            fields.append(.init("output", self.output.joined(separator: "\n")))
        }
        return fields
    }

    /// The key of a value or a registration.
    package var key: String { String(self.text.prefix { $0 != " " }) }

    /// The value that the program reports; empty for none.
    package var value: String { String(self.text.drop { $0 != " " }.dropFirst()) }

    /// Whether a run has so many of its kind that reports do not list them.
    package var isFrequent: Bool {
        [.act, .value, .emptyLine].contains(self.kind)
            || self.kind == .malformed && Self.reports(among: Self.words(of: self.text)).isEmpty
    }

    package var endsProcess: Bool { [.exited, .restarting, .stopped, .killed].contains(self.kind) }

    /// Whether it violates the expectation `exitStatus`.
    package func violates(exitStatus expected: Int) -> Bool {
        switch self.kind {
        case .exited: self.number != Int64(expected)
        case .stopped: ![Int64(expected), 0, 128 + 15].contains(self.number)
        default: self.kind == .overdue
        }
    }
}

extension History {
    /// The command of the user's program; nil if the run had none.
    package var program: String? { self[.program] }

    /// The names of the services that the store needs.
    package var dependencies: [String] { self.words(of: .dependencies) }

    /// Whether the cluster was running before the lab came.
    package var isOfExistingCluster: Bool {
        self.hasForeignWrites && self.program == nil && !self.storeLacks("emptyStart")
            && self[.otherKeys] == nil
    }
}
