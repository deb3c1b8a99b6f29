import Glibc
import Platform

/// A shell on one host that tells which processes a signal has stopped, since systemd does not report that.
struct StoppedProcesses {
    private static let prefix = "stopped:"
    /// Answers each line of process IDs with one line.
    ///
    /// It starts no process, and ends with its input.
    private static let script = """
        while read -r pids; do
            stopped=
            for pid in $pids; do
                read -r line <"/proc/$pid/stat" || continue
                case ${line##*) } in T*) stopped="$stopped $pid" ;; esac
            done
            echo "\(prefix)$stopped"
        done 2>/dev/null
        """

    /// Its reading end stays open here too, so that a write after the shell's exit raises no SIGPIPE.
    private let input: (read: Int32, write: Int32)
    private var output: AsyncStream<[UInt8]>.Iterator
    private var unread: [UInt8] = []

    init(on shell: HostShell) async throws {
        let (questions, answers) = (try Pipe.open(), try Pipe.open())
        defer { close(answers.write) }
        self.input = (questions.read, questions.write)
        self.output = CapturedCommand.chunks(from: answers.read).makeAsyncIterator()
        var plan = shell.plan(Self.script)
        plan.standardInput = .descriptor(questions.read)
        plan.standardOutput = .descriptor(answers.write)
        do {
            _ = try await ChildProcess.start(plan)
        } catch {
            self.end()
            throw error
        }
    }

    /// The stopped ones among these processes; nil if the shell has ended.
    mutating func among(_ pids: [Int32]) async -> Set<Int32>? {
        let question = pids.map(String.init).joined(separator: " ") + "\n"
        guard write(self.input.write, question, question.utf8.count) > 0 else { return nil }
        // Other lines are the greeting of a login shell.
        while let line = await self.nextLine() {
            guard line.hasPrefix(Self.prefix) else { continue }
            return Set(line.split(separator: " ").compactMap { Int32($0) })
        }
        return nil
    }

    func end() { for end in [self.input.read, self.input.write] { close(end) } }

    private mutating func nextLine() async -> String? {
        while true {
            if let end = self.unread.firstIndex(of: UInt8(ascii: "\n")) {
                defer { self.unread.removeSubrange(...end) }
                return String(decoding: self.unread[..<end], as: UTF8.self)
            }
            guard let chunk = await self.output.next(isolation: #isolation) else { return nil }
            self.unread += chunk
        }
    }
}
