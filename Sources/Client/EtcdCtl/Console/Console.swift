import Basics
import Glibc
import Platform
import Synchronization

/// The three standard streams.
enum Console {
    /// What was read beyond the last line that was asked for.
    private static let unread = Mutex<ArraySlice<UInt8>>([])
    /// etcd takes 1.5 MiB unless told otherwise, and gRPC less than 2 GiB; `yes |` must end.
    private static let inputBytesMax = 256 << 20

    /// Writes at once; when nobody reads any more, the program ends without a word.
    static func write(_ bytes: [UInt8]) {
        do {
            try Files.write(bytes, to: STDOUT_FILENO, path: "the output")
        } catch {
            if error.code == EPIPE { Readers.endUnread() }
            Failure(error, .inputOutput).end()
        }
    }

    static func print(_ line: String) { self.write(Array(line.utf8) + [0x0A]) }

    static func note(_ text: String, terminator: String = "\n") {
        // Nowhere is left to report that the error output is gone.
        try? Files.write(Array((text + terminator).utf8), to: STDERR_FILENO, path: "")
    }

    /// All that is left of the input.
    static func readAll() throws(Failure) -> [UInt8] { try self.read(through: nil) }

    /// The next line, without its end and a byte-order mark; nil at the end of the input.
    static func readLine() throws(Failure) -> [UInt8]? {
        let line = try self.read(through: 0x0A)
        guard !line.isEmpty else { return nil }
        do {
            return try TextDecoder.line(line[...])
        } catch {
            throw Failure("cannot read the input: \(error)", .invalidInput)
        }
    }

    /// Asks for a line that a terminal does not show; unless `isRequired`, the end of the input is an
    /// empty one.
    static func readPassword(_ prompt: String, isRequired: Bool = true) throws(Failure) -> String {
        // Where the input is no terminal, all of this fails and does no harm.
        var mode = termios()
        tcgetattr(STDIN_FILENO, &mode)
        let restore: @Sendable () -> Void = { [mode] in self.setTerminal(mode) }
        mode.c_lflag &= ~tcflag_t(ECHO)
        self.setTerminal(mode)
        defer { restore() }
        // On the error output, so that the prompt is seen and stays out of `$(…)`.
        self.note(prompt, terminator: "")
        let line = try Interruption.cleaningUp(restore) { () throws(Failure) in try self.readLine()
        }
        self.note("")
        if line == nil, isRequired { throw .usage("failed to ask password: the input has ended") }
        return line?.text ?? ""
    }

    private static func setTerminal(_ mode: termios) {
        _ = withUnsafePointer(to: mode) { tcsetattr(STDIN_FILENO, TCSANOW, $0) }
    }

    private static func read(through end: UInt8?) throws(Failure) -> [UInt8] {
        try self.unread.withLock { unread throws(Failure) in
            var bytes: [UInt8] = []
            while bytes.count <= self.inputBytesMax {
                if unread.isEmpty { unread = Files.readSome(STDIN_FILENO)[...] }
                if unread.isEmpty { return bytes }
                let found = end.flatMap(unread.firstIndex)
                let piece = found.map { unread[...$0] } ?? unread
                bytes += piece
                unread = unread.dropFirst(piece.count)
                if found != nil { return bytes }
            }
            throw Failure("the input is longer than \(self.inputBytesMax >> 20) MiB", .invalidInput)
        }
    }
}
