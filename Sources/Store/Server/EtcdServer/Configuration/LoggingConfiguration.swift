import Basics
import StoreBasics

package struct LoggingConfiguration: Sendable {
    package enum Output: Sendable, Equatable {
        case standardError, standardOutput, journal
        case file(String)
    }

    /// The places, each once.
    package var outputs: [Output]
    package var level: LogLevel
    /// Whether lines are JSON rather than columns for people.
    package var isJSON: Bool
    /// Of the one file that is logged to; nil when files grow for ever.
    package var rotation: LogRotation?

    package static let initial = LoggingConfiguration(
        outputs: [.standardError],
        level: .info,
        isJSON: true
    )

    init(outputs: [Output], level: LogLevel, isJSON: Bool) {
        self.outputs = outputs
        self.level = level
        self.isJSON = isJSON
    }

    init(_ values: FlagValues) throws(ProgramError) {
        guard values["logger"] == "zap" else {
            throw ProgramError("unknown logger option \(GoValue.quoted(values["logger"]))")
        }
        // Nothing means the default, as in etcd.
        let word = values["log-level"].isEmpty ? "info" : values["log-level"]
        guard let level = LogLevel(rawValue: word.lowercased()) else {
            throw ProgramError("unrecognized level: \(GoValue.quoted(word))")
        }
        let format = values["log-format"].isEmpty ? "json" : values["log-format"]
        guard format == "json" || format == "console" else {
            throw ProgramError(
                "unknown log format: \(format), supported values json, console"
            )
        }
        var words = values.list("log-outputs")
        if words.isEmpty { words = ["default"] }
        guard words.count == 1 || !words.contains("default") else {
            throw ProgramError(#"multi logoutput for "default" is not supported yet"#)
        }
        let outputs = words.map { word -> Output in
            switch word {
            case "default", "stderr", "/dev/stderr": .standardError
            case "stdout", "/dev/stdout": .standardOutput
            case "systemd/journal": .journal
            default: .file(word)
            }
        }
        self.init(outputs: outputs, level: level, isJSON: format == "json")
        guard values.boolean("enable-log-rotation") else { return }
        self.rotation = try LogRotation(json: values["log-rotation-config-json"])
    }
}
