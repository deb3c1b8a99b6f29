/// The lines of the members' logs that concern elections, with names in place of IDs.
package struct ElectionLog: Sendable {
    private static let phrases = [
        "became leader", "became follower", "became candidate", "became pre-candidate",
        "elected leader",
        "lost leader", "changed leader", "new election", " vote", "MsgVote", "MsgPreVote",
        "MsgTimeoutNow",
        "step down", "stepped down", "stepping down", "higher term", "leadership",
    ].map { Array($0.utf8) }

    private var names: [Substring: String] = [:]

    /// `lines` are the logs of all members, in which each names its own ID.
    package init(learningFrom lines: [LogLine]) {
        for line in lines { self.learn(from: line) }
    }

    package static func concernsElection(_ text: String) -> Bool {
        let message = Array(Self.message(of: text).utf8)
        // A list of voters is a configuration.
        return Self.phrases.contains(where: message.contains)
            && !message.contains(Array(" voter".utf8))
    }

    /// The time of day and the message of a line about an election; nil for any other line.
    package mutating func account(of line: LogLine) -> LogLine? {
        guard Self.concernsElection(line.text) else { return nil }
        self.learn(from: line)
        let message = Self.message(of: line.text)
            .replacing(/\b[0-9a-f]{12,16}\b/.wordBoundaryKind(.simple)) {
                self.names[$0.0] ?? String($0.0)
            }
            // ternd writes both the name and the ID.
            .replacing(/([\w.-]+) \(\1\)/) { $0.1 }
        let time = line.text.firstMatch(of: /\d\d:\d\d:\d\d(?:\.\d{3})?/).map { "\($0.0) " } ?? ""
        var account = line
        account.text = time + message
        return account
    }

    private mutating func learn(from line: LogLine) {
        guard line.text.utf8.contains(Array(" became ".utf8)),
            let id = Self.message(of: line.text).firstMatch(of: #/([0-9a-f]{12,16})\)? became /#)?.1
        else { return }
        self.names[id] = line.member
    }

    /// The field `msg` of a line in JSON, and otherwise the text after the time and the level.
    private static func message(of text: String) -> String {
        let bytes = text.utf8
        if let start = bytes.firstRange(of: #""msg":""#.utf8)?.upperBound {
            return String(
                decoding: bytes[start...].prefix { $0 != UInt8(ascii: "\"") },
                as: UTF8.self
            )
        }
        let start = [" | ", "INFO: "].lazy.compactMap { bytes.firstRange(of: $0.utf8)?.upperBound }
            .first
        return start.map { String(text[$0...]) } ?? text
    }
}
