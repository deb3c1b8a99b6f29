/// The errors for which the machine is responsible, and not the member.
package enum MachineError {
    private static let phrases = [
        "address already in use", "no space left on device", "too many open files",
        "out of memory", "cannot allocate memory", "resource temporarily unavailable", "newosproc",
        "disk quota exceeded",
    ]
    /// Enough for an error, its stack trace and the lines of a shutdown.
    private static let startLinesMax = 40

    /// The one that a process's last words name: its crash report, its last line, or the end of a failed start.
    package static func named(in lines: [String], report: CrashReport?, wasReady: Bool) -> String? {
        let words =
            report.map { lines[$0.cause...$0.cause] }
            ?? lines.suffix(wasReady ? 1 : Self.startLinesMax)
        let text = words.joined(separator: "\n").lowercased()
        return Self.phrases.first { text.firstRange(of: $0) != nil }
    }
}
