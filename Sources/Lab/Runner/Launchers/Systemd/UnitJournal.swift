import Clusters
package import ClusterModel
import FoundationEssentials
import Glibc
import Platform

/// The journal entries of one member's unit, read with its host's `journalctl`.
package struct UnitJournal: Sendable {
    package struct Entry: Sendable {
        /// Microseconds since the epoch, on the host's clock.
        package var time: Int64
        package var text: String
    }

    private let shell: HostShell
    private let unit: String
    private let masksTokens: Bool

    package init(of member: ResolvedMember, in cluster: ResolvedCluster) throws {
        try cluster.checkIsNoExample()
        let shell = HostShell(host: member.remoteHost, isUser: cluster.launcher == .systemdUser)
        self.init(on: shell, unit: cluster.unitName(of: member), masksTokens: cluster.users != nil)
    }

    init(on shell: HostShell, unit: String, masksTokens: Bool) {
        self.shell = shell
        self.unit = unit
        self.masksTokens = masksTokens
    }

    /// Selects the member's output and systemd's messages about it.
    private var command: String {
        let unit = (self.shell.isUser ? "--user-unit=" : "--unit=") + self.unit
        return
            "exec journalctl --quiet --all --output=json --output-fields=MESSAGE \(ShellWord.quoted(unit))"
    }

    package func last(_ count: Int) async throws -> [Entry] {
        let output = try await self.shell.run(
            "\(self.command) --lines=\(count)",
            for: "reading the journal"
        )
        return output.utf8.split(separator: 10).compactMap { self.entry(Array($0)) }
    }

    /// The entries from now on, until the stream is dropped or the host is lost.
    package func follow() async throws -> AsyncStream<Entry> {
        let pipe = try Pipe.open()
        let chunks = CapturedCommand.chunks(from: pipe.read)
        let reader = try await self.start(
            "\(self.command) --follow --lines=0",
            writingTo: pipe.write
        )
        return AsyncStream { continuation in
            continuation.onTermination = { _ in reader.signalGroup(SIGTERM) }
            Task {
                var pending: [UInt8] = []
                for await chunk in chunks {
                    pending += chunk
                    guard let last = chunk.lastIndex(of: 10) else { continue }
                    let end = pending.count - chunk.count + last
                    for line in pending[..<end].split(separator: 10) {
                        if let entry = self.entry(Array(line)) { continuation.yield(entry) }
                    }
                    pending.removeFirst(end + 1)
                }
                continuation.finish()
            }
        }
    }

    /// Copies the member's own output into a log from now on, for probes, error messages and run directories.
    func mirror(into log: MemberLog) async throws -> ChildProcess {
        // The reader may start after the member, so it gets the time as the host's clock has it.
        let now = try await self.shell.run("date +%s.%6N", for: "reading the clock")
        let since = now.split(whereSeparator: \.isNewline).last ?? ""
        let match = (self.shell.isUser ? "_SYSTEMD_USER_UNIT=" : "_SYSTEMD_UNIT=") + self.unit
        let words = [
            "--quiet", "--all", "--output=cat", "--follow", "--no-tail", "--since=@\(since)", match,
        ]
        return try await self.start(
            "exec journalctl \(ShellWord.line(words))",
            writingTo: log.openInput()
        )
    }

    private func start(_ script: String, writingTo descriptor: Int32) async throws -> ChildProcess {
        defer { close(descriptor) }
        var plan = self.shell.plan(script, isMarked: false)
        plan.standardOutput = .descriptor(descriptor)
        return try await ChildProcess.start(plan)
    }

    private func entry(_ line: [UInt8]) -> Entry? {
        guard let record = try? JSONDecoder().decode(Record.self, from: Data(line)) else {
            return nil
        }
        var mask = TokenMask()
        let message =
            self.masksTokens
            ? mask.pass((record.message + [10])[...]).dropLast() : record.message[...]
        return Entry(time: record.time, text: String(decoding: message, as: UTF8.self))
    }

    private struct Record: Decodable {
        enum CodingKeys: String, CodingKey {
            case time = "__REALTIME_TIMESTAMP"
            case message = "MESSAGE"
        }

        var time: Int64
        var message: [UInt8]

        init(from decoder: any Decoder) throws {
            let fields = try decoder.container(keyedBy: CodingKeys.self)
            self.time = Int64(try fields.decode(String.self, forKey: .time)) ?? 0
            // A message that is not printable text is written as an array of bytes.
            self.message =
                try (try? fields.decode(String.self, forKey: .message)).map { Array($0.utf8) }
                ?? fields.decode([UInt8].self, forKey: .message)
        }
    }
}
