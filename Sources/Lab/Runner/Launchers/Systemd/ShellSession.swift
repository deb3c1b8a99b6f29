import Glibc
import Platform

/// A script on one host that answers lines of input until that input ends.
struct ShellSession {
    /// Its reading end stays open here too, so that a write after the shell's exit raises no SIGPIPE.
    let input: (read: Int32, write: Int32)
    private var output: AsyncStream<[UInt8]>.Iterator
    private var unread: [UInt8] = []

    init(running script: String, on shell: HostShell, isMaster: Bool = false) async throws {
        let (questions, answers) = (try Pipe.open(), try Pipe.open())
        defer { close(answers.write) }
        self.input = (questions.read, questions.write)
        self.output = CapturedCommand.chunks(from: answers.read).makeAsyncIterator()
        var plan = shell.plan(script, isMaster: isMaster)
        plan.standardInput = .descriptor(questions.read)
        plan.standardOutput = .descriptor(answers.write)
        do {
            _ = try await ChildProcess.start(plan)
        } catch {
            self.end()
            throw error
        }
    }

    /// Sends a line, and returns the rest of the next line with a prefix; nil if the shell has ended.
    mutating func ask(_ question: String, answerPrefix prefix: String) async -> String? {
        guard write(self.input.write, question + "\n", question.utf8.count + 1) > 0 else {
            return nil
        }
        // Other lines are the greeting of a login shell.
        while let line = await self.nextLine() {
            if line.hasPrefix(prefix) { return String(line.dropFirst(prefix.count)) }
        }
        return nil
    }

    func end() { for end in [self.input.read, self.input.write] { close(end) } }

    /// Ends the input, and returns when the script has finished.
    mutating func finish() async {
        self.end()
        while await self.nextLine() != nil {}
    }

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
