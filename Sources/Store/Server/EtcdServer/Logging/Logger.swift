import Basics
import Platform
import StorePlatform
import Synchronization

/// Writes log lines in etcd's form; usable from any thread.
///
/// A line is one write to each place, so that lines of several threads never mix.
package final class Logger: Sendable {
    private enum Sink: Sendable {
        case descriptor(Int32, String)
        /// Standard error or output, connected to the journal.
        case journalStream(Int32)
        /// `systemd/journal`, with the descriptor to use if there is no journal.
        case journal(fallback: Int32?)

        static func stream(_ descriptor: Int32, _ name: String) -> Sink {
            ServiceManager.isJournal(descriptor)
                ? .journalStream(descriptor) : .descriptor(descriptor, name)
        }
    }

    private let level: LogLevel
    private let isJSON: Bool
    private let sinks: [Sink]
    /// Nil if no sink is the journal.
    private let journal: JournalWriter?
    /// Its lock has lines written one after the other, to the sinks too.
    private let files: Mutex<[LogFile]>

    package init(_ configuration: LoggingConfiguration) throws(ProgramError) {
        self.level = configuration.level
        self.isJSON = configuration.isJSON
        var sinks: [Sink] = []
        var files: [LogFile] = []
        for output in configuration.outputs {
            switch output {
            case .standardError: sinks.append(.stream(2, "standard error"))
            case .standardOutput: sinks.append(.stream(1, "standard output"))
            case .journal:
                let hasStandardError = configuration.outputs.contains(.standardError)
                sinks.append(.journal(fallback: hasStandardError ? nil : 2))
            case .file(let path):
                do throws(PlatformError) {
                    files.append(try LogFile(path, configuration.rotation))
                } catch {
                    throw ProgramError("cannot log to \(path): \(error.reason)")
                }
            }
        }
        self.sinks = sinks
        self.files = Mutex(files)
        let usesJournal = sinks.contains { if case .descriptor = $0 { false } else { true } }
        self.journal = usesJournal ? JournalWriter() : nil
    }

    /// A field of journal entries that describes the member.
    enum JournalField: String {
        case member = "TERN_MEMBER"
        case memberID = "TERN_MEMBER_ID"
        case clusterID = "TERN_CLUSTER_ID"
        case term = "TERN_TERM"
    }

    func set(_ field: JournalField, to value: String) {
        self.journal?.set(field.rawValue, to: value)
    }

    /// Waits briefly for lines that are queued for the journal.
    ///
    /// Call it before the process exits.
    func flush() { self.journal?.flush() }

    /// A logger to standard error, for what happens before anything is configured.
    package static let initial: Logger = {
        do throws(ProgramError) {
            return try Logger(.initial)
        } catch {
            preconditionFailure("standard error needs no opening: \(error.description)")
        }
    }()

    package func debug(
        _ message: @autoclosure () -> String,
        _ fields: LogField...,
        file: String = #fileID,
        line: Int = #line
    ) {
        guard self.level <= .debug else { return }
        self.write(.debug, message(), fields, file: file, line: line)
    }

    package func info(
        _ message: String,
        _ fields: LogField...,
        file: String = #fileID,
        line: Int = #line
    ) {
        self.write(.info, message, fields, file: file, line: line)
    }

    package func warn(
        _ message: String,
        _ fields: LogField...,
        file: String = #fileID,
        line: Int = #line
    ) {
        self.write(.warn, message, fields, file: file, line: line)
    }

    package func error(
        _ message: String,
        _ fields: LogField...,
        file: String = #fileID,
        line: Int = #line
    ) {
        self.write(.error, message, fields, file: file, line: line)
    }

    /// Writes a line about what ends the process.
    package func fatal(
        _ message: String,
        _ fields: LogField...,
        file: String = #fileID,
        line: Int = #line
    ) {
        self.write(.fatal, message, fields, file: file, line: line)
        self.flush()
    }

    package func write(
        _ level: LogLevel,
        _ message: String,
        _ fields: [LogField],
        file: String = #fileID,
        line: Int = #line
    ) {
        guard level >= self.level else { return }
        let message = Redaction.text(message)
        let record = Record(level: level, message: message, fields: fields, file: file, line: line)
        let text = self.text(of: record)
        self.files.withLock { files in
            for place in files.indices { files[place].append(Array(text.utf8)) }
            for sink in self.sinks {
                if case .descriptor(let descriptor, let path) = sink {
                    // Nobody is left to tell that telling failed.
                    try? Files.write(Array(text.utf8), to: descriptor, path: path)
                    continue
                }
                self.journal?.write(Self.entry(record, text, for: sink)) { count in
                    let notice = Record(
                        level: .warn,
                        message: "dropped log lines because the journal was not reading",
                        fields: [.number("count", count)]
                    )
                    return Self.entry(notice, self.text(of: notice), for: sink)
                }
            }
        }
    }

    private struct Record {
        var level: LogLevel
        var message: String
        var fields: [LogField]
        var file = #fileID
        var line = #line
    }

    private func text(of record: Record) -> String {
        let format = self.isJSON ? LogLine.json : LogLine.console
        return format(record.level, "\(record.file):\(record.line)", record.message, record.fields)
    }

    private static func entry(
        _ record: Record,
        _ text: String,
        for sink: Sink
    ) -> JournalWriter.Entry {
        let (message, fallback): (String, Int32?) =
            switch sink {
            case .journal(let fallback): (record.message + LogLine.plain(record.fields), fallback)
            // The message that the journal would make of the line on the stream.
            case .journalStream(let descriptor), .descriptor(let descriptor, _):
                (String(text.unicodeScalars.dropLast()), descriptor)
            }
        return JournalWriter.Entry(
            level: record.level,
            message: message,
            file: record.file,
            fallback: fallback.map { (line: text, descriptor: $0) }
        )
    }
}

enum LogLine {
    /// A JSON object with zap's keys in zap's order.
    static func json(
        _ level: LogLevel,
        _ caller: String,
        _ message: String,
        _ fields: [LogField]
    ) -> String {
        let head =
            ["level": level.rawValue, "ts": self.now(), "caller": caller, "msg": message]
            as KeyValuePairs
        let members = head.map { ($0, JSONText.string($1)) } + fields.map { ($0.name, $0.value) }
        return JSONText.object(members).compact(.plain) + "\n"
    }

    /// Columns for people, with the fields as JSON at the end.
    static func console(
        _ level: LogLevel,
        _ caller: String,
        _ message: String,
        _ fields: [LogField]
    ) -> String {
        let head = "\(self.now())\t\(level.rawValue)\t\(caller)\t\(message)"
        if fields.isEmpty { return head + "\n" }
        let tail = fields.map {
            "\(JSONEscapes.plain.quoted($0.name)): \($0.value.compact(.plain))"
        }
        return "\(head)\t{\(tail.joined(separator: ", "))}\n"
    }

    /// The fields behind a message, for the journal.
    static func plain(_ fields: [LogField]) -> String {
        fields.map { " \($0.name)=\($0.value.compact(.plain))" }.joined()
    }

    private static func now() -> String { LogText.timestamp(MonotonicClock.wallSeconds()) }
}
