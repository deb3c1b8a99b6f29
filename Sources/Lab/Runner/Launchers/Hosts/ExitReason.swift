import LabEvents
import FoundationEssentials
import Platform
import TerminalText

/// The last relevant line in the log of a process that has exited.
package enum ExitReason {
    /// The signs of a line that gives the reason for an exit, although more output follows.
    private static let reasons = [
        #""level":"fatal""#, #""level":"panic""#, " C | ", "Fatal error: ",
        "flag provided but not defined",
    ]

    /// The line of a log that explains its program's exit, shortened; empty for an empty log.
    package static func of(logAt path: String) -> String {
        let all = (try? MemberLog.lastLines(2_000, of: path)) ?? []
        // Lines before etcd's first one are those of an earlier process.
        let lines = all[(all.lastIndex { $0.contains(#""msg":"Running: ""#) } ?? 0)...]
        // Go prints its stacks below a panic.
        let panic =
            lines.last?.first != "\t"
            ? nil : lines.last { $0.hasPrefix("panic: ") || $0.hasPrefix("fatal error: ") }
        let reason = lines.suffix(50).last { line in Self.reasons.contains { line.contains($0) } }
        guard let line = panic ?? reason ?? lines.last else { return "" }
        return TextWrap.truncated(self.plain(String(line)), to: 500)
    }

    /// The same, of a program that has just ended: its last lines may still be on their way to the log.
    package static func spoken(logAt path: String) async throws -> String {
        for _ in 0..<5 {
            let size = Files.size(path) ?? 0
            try await Task.sleep(for: .milliseconds(100))
            if size > 0, size == Files.size(path) { break }
        }
        return self.of(logAt: path)
    }

    /// What a log has lately said against a certificate that it was shown.
    package static func refusal(logAt path: String) -> String? {
        let lines = (try? MemberLog.lastLines(200, of: path)) ?? []
        // etcd's words, and ternd's.
        let line = lines.last { line in
            ["x509: ", "DNSNames", "bad certificate", "'s certificate \\\""].contains {
                line.contains($0)
            }
        }
        return line.map { String(self.plain(String($0)).prefix(300)) }
    }

    /// Whether a log has lately reported a peer with another cluster id, in etcd's words or ternd's.
    package static func reportsClusterMismatch(logAt path: String) -> Bool {
        ((try? MemberLog.lastLines(50, of: path)) ?? []).contains {
            $0.contains("cluster ID mismatch")
        }
    }

    /// The message of a line in JSON, or any other line whole, with control characters escaped.
    package static func plain(_ line: String) -> String {
        guard let entry = try? JSONDecoder().decode(LogEntry.self, from: Data(line.utf8)) else {
            return line.escapedLogLine
        }
        return [entry.msg, entry.error].compactMap(\.self).joined(separator: ": ").escapedLogLine
    }

    private struct LogEntry: Decodable {
        var msg: String
        var error: String?
    }
}
