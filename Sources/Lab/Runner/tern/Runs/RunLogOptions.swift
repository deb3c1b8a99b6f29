import ArgumentParser
import Checkers
import ClusterCommands
import Faults
import Histories
import Launchers
import Reports
import Verdicts

/// The options with which `tern logs` reads a finished run.
struct RunLogOptions: ParsableArguments {
    @Option(help: "Read a finished run: its directory, its ID, or latest.")
    var run: String?

    @Option(
        help: ArgumentHelp("Print the run's lines around a time, such as 4.5s.", valueName: "time")
    )
    var at: String?

    @Option(help: ArgumentHelp("Print the run's lines around an operation.", valueName: "id"))
    var operation: Int?

    func validate() throws {
        guard self.at == nil || self.operation == nil else {
            throw ValidationError("give --at or --operation, not both")
        }
        guard self.run != nil || (self.at == nil && self.operation == nil) else {
            throw ValidationError("--at and --operation need --run, such as --run latest")
        }
    }

    func show(_ run: String, members: [String], count: Int, style: LogStyle) throws {
        let files = try RunFiles(named: run)
        let record = try files.record()
        let time = try self.time(in: record.history)
        var logs = RunLogs(of: files, history: record.history)
        let known = logs.members
        guard !known.isEmpty else { throw ValidationError("\(run) has no readable logs") }
        for member in members where !known.contains(member) {
            throw LaunchError.unknownMember(member, known: known)
        }
        if !members.isEmpty { logs.members = known.filter { members.contains($0) } }
        var operations = record.evaluation().outcome.violations.first?.witness ?? []
        if let operation = self.operation { operations.append(operation) }
        let merged = logs.merged(around: time, count: count, operations: operations)
        let clock = record.history.clock
        for entry in merged.entries {
            var line = LogLine(
                member: entry.member?.escapingControls ?? "tern",
                place: known.firstIndex { $0 == entry.member } ?? known.count,
                text: entry.text
            )
            line.time = entry.time
            let moment = entry.time.map(clock.preciseMoment) ?? "unknown"
            print(style == .json ? style.show(line) : "\(moment) \(style.show(line))")
        }
        for sentence in merged.notes { note(sentence.escapingControls) }
        if record.history[.privateData] != nil {
            note("These lines may quote keys of the snapshot.")
        }
    }

    /// The chosen time on the run's clock.
    private func time(in history: History) throws -> Int64? {
        if let id = self.operation {
            guard history.operations.indices.contains(id) else {
                throw ValidationError("the run has no operation \(id)")
            }
            return history.operations[id].call
        }
        guard let text = self.at else { return nil }
        guard let span = try? SpanText.parse(text), History.times.contains(span) else {
            throw ValidationError("--at needs a time since the start of the load, such as 4.5s")
        }
        return history.clock.origin + span
    }
}
