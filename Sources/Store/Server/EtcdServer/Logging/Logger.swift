import Basics
import Platform
import Synchronization

/// Writes log lines in etcd's form; usable from any thread.
///
/// A line is one write to each place, so that lines of several threads never mix.
package final class Logger: Sendable {
    private enum Sink: Sendable {
        case descriptor(Int32, String)
        case journal
    }

    private let level: LogLevel
    private let isJSON: Bool
    private let sinks: [Sink]
    /// Its lock has lines written one after the other, to the sinks too.
    private let files: Mutex<[LogFile]>

    package init(_ configuration: LoggingConfiguration) throws(ProgramError) {
        self.level = configuration.level
        self.isJSON = configuration.isJSON
        var sinks: [Sink] = []
        var files: [LogFile] = []
        for output in configuration.outputs {
            switch output {
            case .standardError: sinks.append(.descriptor(2, "standard error"))
            case .standardOutput: sinks.append(.descriptor(1, "standard output"))
            case .journal: sinks.append(.journal)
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
    }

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
    }

    package func write(
        _ level: LogLevel,
        _ message: String,
        _ fields: [LogField],
        file: String = #fileID,
        line: Int = #line
    ) {
        guard level >= self.level else { return }
        let caller = "\(file):\(line)"
        let text =
            self.isJSON
            ? LogLine.json(level, caller, message, fields)
            : LogLine.console(level, caller, message, fields)
        self.files.withLock { files in
            for place in files.indices { files[place].append(Array(text.utf8)) }
            for sink in self.sinks {
                switch sink {
                case .descriptor(let descriptor, let path):
                    // Nobody is left to tell that telling failed.
                    try? Files.write(Array(text.utf8), to: descriptor, path: path)
                case .journal:
                    try? Journal.send([
                        (name: "MESSAGE", value: message + LogLine.plain(fields)),
                        (name: "PRIORITY", value: "\(level.priority)"),
                        (name: "SYSLOG_IDENTIFIER", value: "ternd"),
                        (name: "CODE_FILE", value: file),
                    ])
                }
            }
        }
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
