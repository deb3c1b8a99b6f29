/// Keeps the keys and values of a user's snapshot out of histories and messages, and so out of every report.
package enum PrivateData {
    /// The start of a log line, without the arguments that may be keys.
    package static func leadingWords(of line: String) -> String {
        let line = line.firstMatch(of: /"msg":"([^"]*)"/).map { String($0.1) } ?? line
        let message = line.trimmingPrefix(/(panic|fatal error|fatal):\s/)
        let words = message.prefix { $0.isLetter || $0 == " " || $0 == "," }
        return words == message ? line : "\(line[..<words.endIndex]) (the rest is in the log)"
    }
}

extension ResolvedCluster {
    /// Whether it holds a copy of the user's data.
    package var hasPrivateData: Bool { if case .snapshot = self.data { true } else { false } }

    /// The part of a log line that a message may quote.
    package func quotable(_ line: String) -> String {
        self.hasPrivateData ? PrivateData.leadingWords(of: line) : line
    }
}
