import ArgumentParser
import ClusterCommands
import FoundationEssentials
import Glibc
import Platform
import Supervision

extension OutputOptions {
    /// The value as asked for: its text for people, or JSON.
    func show(_ value: some Encodable, as text: @autoclosure () -> String) throws -> String {
        self.output == .json ? try value.json() : Screen.output.prose(text())
    }
}

extension Encodable {
    func json() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(self), as: UTF8.self).addingHexIDs()
    }
}

extension String {
    /// Adds `clusterIDHex` after `clusterID` in pretty-printed JSON, and likewise for the members' IDs.
    ///
    /// jq and JavaScript round 64-bit numbers, and etcdctl takes IDs in hex. JSON escapes the newlines in
    /// strings, so a line that starts with a quoted name and a colon is always a key.
    fileprivate func addingHexIDs() -> String {
        self.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            guard line.contains("ID\" : "),
                let match = line.wholeMatch(of: /( *"(?:cluster|member|leader)ID)" : (\d+)(,?)/),
                let id = UInt64(match.2)
            else { return String(line) }
            return "\(match.1)\" : \(id),\n\(match.1)Hex\" : \"\(String(id, radix: 16))\"\(match.3)"
        }.joined(separator: "\n")
    }
}

/// Ctrl-C, SIGQUIT, SIGTERM or SIGHUP while a command works.
enum Interruption {
    /// Does the work; a first Ctrl-C cancels it and lets it clean up, a second ends the process.
    ///
    /// Ends with status 130 when it was interrupted; without a word when `isQuiet`, which suits work
    /// that ends no other way and leaves nothing to clean up. Other work is also cancelled when
    /// the output pipe is closed.
    static func whileWatching<Value: Sendable>(
        isQuiet: Bool = false,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        // Under nohup, SIGHUP is ignored and must stay so.
        let isDetached =
            unsafeBitCast(signal(SIGHUP, SIG_IGN), to: Int.self)
            == unsafeBitCast(SIG_IGN, to: Int.self)
        let signals = try Signals.stream(
            of: [SIGINT, SIGQUIT, SIGTERM] + (isDetached ? [] : [SIGHUP])
        )
        let task = Task { try await work() }
        let watcher = Task {
            var count = 0
            var first: ContinuousClock.Instant?
            // A closed terminal sends SIGHUP more than once.
            for await number in signals where number != SIGHUP || count == 0 {
                // A wrapper such as timeout or sudo forwards the signal that the terminal has sent too.
                if let first, .now < first + .milliseconds(100) { continue }
                first = .now
                count += 1
                if count > 1 {
                    Leftovers.deleteOwn()
                    _exit(130)
                }
                task.cancel()
                if isQuiet { continue }
                // A terminal shows ^C where the cursor stood, often in a line of progress.
                let start = isatty(STDERR_FILENO) == 1 ? "\n" : ""
                note("\(start)interrupted: cleaning up (press Ctrl-C again to exit immediately)")
            }
            return count
        }
        let result = await isQuiet ? task.result : Readers.postponingEnd(for: task)
        watcher.cancel()
        if await watcher.value > 0 {
            if isQuiet { throw ExitCode(130) }
            throw Interrupted()
        }
        return try result.get()
    }
}
