import FoundationEssentials
import Glibc
import Platform
import Synchronization

/// Passes a script through the login shell that sshd starts, which may be csh or fish and may print a greeting.
enum LoginShell {
    /// The line that ends the login's own output.
    static let marker = "tern-script-output"
    /// csh limits the length of a word.
    private static let wordBytesMax = 1_000

    /// The command that prints `firstLine` on both outputs, and then runs a script as root.
    ///
    /// All shells agree on single quotes around text without a backslash, a newline or `!`.
    static func command(running script: String, firstLine: String) -> String {
        let decoder =
            #"s=$(printf %s "$@" | base64 -d) || exit; echo \#(firstLine); echo \#(firstLine) >&2; "#
            + #"[ "$(id -u)" = 0 ] || exec sudo -n sh -c "$s"; exec sh -c "$s""#
        let encoded = Array(Data(script.utf8).base64EncodedString().utf8)
        let words = stride(from: 0, to: encoded.count, by: Self.wordBytesMax).map {
            String(decoding: encoded[$0...].prefix(Self.wordBytesMax), as: UTF8.self)
        }
        return "sh -c " + ([decoder, "sh"] + words).map { "'\($0)'" }.joined(separator: " ")
    }

    /// The text after the marker; nil if the script never started.
    static func scriptOutput(in text: String) -> String? {
        text.utf8.firstRange(of: "\(Self.marker)\n".utf8).map { String(text[$0.upperBound...]) }
    }

    /// Reads a socket up to the marker, for a script that waits for input; false if the socket ends first.
    static func skipGreeting(on socket: Int32) async -> Bool {
        let copy = fcntl(socket, F_DUPFD_CLOEXEC, 3)
        guard copy >= 0 else { return false }
        let end = Array("\(Self.marker)\n".utf8)
        return await withCheckedContinuation { continuation in
            let tail = Mutex<[UInt8]>([])
            Poller.shared.watch(copy) { descriptor in
                let chunk = Files.readSome(descriptor)
                let isFound = tail.withLock {
                    $0 = $0.suffix(end.count) + chunk
                    return $0.firstRange(of: end) != nil
                }
                guard isFound || chunk.isEmpty else { return .again }
                continuation.resume(returning: isFound)
                return .close
            }
        }
    }
}
