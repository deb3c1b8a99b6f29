import Glibc
import Platform
import Synchronization

/// Sends log lines to the journal with its native protocol, which carries fields.
///
/// It never blocks the caller. While the journal does not read, lines wait in a bounded backlog.
/// Further lines are dropped, and their number is logged after the backlog.
final class JournalWriter: Sendable {
    struct Entry: Sendable {
        var level: LogLevel
        var message: String
        var file: String
        /// The line, and the descriptor that gets it if there is no journal.
        var fallback: (line: String, descriptor: Int32)?
    }

    private static let backlogBytesMax = 1 << 20
    private static let socketPath = "/run/systemd/journal/socket"

    private let queue = WriteQueue()
    private let dropped = Atomic(0)
    /// The fields that describe the member, by name.
    private let context = Mutex<[String: String]>([:])
    /// A unit's `SyslogIdentifier=` applies only to its streams, so the unit passes it on.
    private let identifier = getenv("SYSLOG_IDENTIFIER").map { String(cString: $0) } ?? "ternd"

    /// Sets a field of all later entries.
    func set(_ name: String, to value: String) {
        self.context.withLock { $0[name] = value }
    }

    /// Queues an entry.
    ///
    /// `notice` makes the entry that reports a number of dropped ones.
    func write(_ entry: Entry, notice: @escaping @Sendable (Int) -> Entry) {
        let context = self.context.withLock { $0 }
        if self.queue.pendingBytes < Self.backlogBytesMax || entry.level == .fatal {
            self.queue.submit(bytes: entry.message.utf8.count) { self.send(entry, context) }
        } else if self.dropped.add(1, ordering: .relaxed).oldValue == 0 {
            self.queue.submit(bytes: 1) {
                self.send(notice(self.dropped.exchange(0, ordering: .relaxed)), context)
            }
        }
    }

    func flush() { self.queue.flush() }

    private func send(_ entry: Entry, _ context: [String: String]) {
        var fields = [
            (name: "MESSAGE", value: entry.message),
            (name: "PRIORITY", value: "\(entry.level.priority)"),
            // "daemon", which the journal gives to a service's streams.
            (name: "SYSLOG_FACILITY", value: "3"),
            (name: "SYSLOG_IDENTIFIER", value: self.identifier),
            (name: "CODE_FILE", value: entry.file),
        ]
        fields += context.map { (name: $0.key, value: $0.value) }
        // libsystemd reports success if the socket is missing.
        if Files.exists(Self.socketPath), (try? Journal.send(fields)) != nil { return }
        guard let (line, descriptor) = entry.fallback else { return }
        try? Files.write(Array(line.utf8), to: descriptor, path: "the log")
    }
}
