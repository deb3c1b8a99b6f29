import Basics
import Checkers
import Foundation
package import Histories
import LabEvents
import Timelines
import Verdicts
import YAMLFiles

/// The directory of a run, read back to tell it again.
package struct RunFiles: Sendable {
    /// Where runs are kept below the working directory.
    package static let root = ".tern/runs"

    package static let experiment = "experiment.resolved.yaml"
    /// The file with what the seed of a simulated run drew.
    package static let drawn = "drawn.txt"

    package let path: String

    package init(path: String) {
        self.path = path
    }

    /// The run that a user names: a directory, an identifier below `root`, or `latest`.
    ///
    /// The name of a set means its first violated run.
    package init(named name: String) throws(UnusableFile) {
        if let (set, path) = try RunSet.named(name) {
            guard let run = set.violatedRun(below: path)
            else {
                throw UnusableFile(
                    "\(name) is a set without a violated run: give one of the runs that tern ls \(name) lists"
                )
            }
            self.init(path: run)
            return
        }
        let found = Self.candidates(for: name).first(where: \.hasHistory)
        guard let found else {
            let hint =
                name == "latest"
                ? "no runs found in \(Self.root): start one with tern run"
                : "\(name) is not a run: give a directory that contains history.jsonl, or latest"
            throw UnusableFile(hint)
        }
        self.init(path: found.path)
    }

    static func candidates(for name: String) -> [RunFiles] {
        [name, "\(Self.root)/\(name)"].map(Self.init(path:))
    }

    /// The absolute path, without links.
    package var resolvedPath: String {
        URL(fileURLWithPath: self.path).resolvingSymlinksInPath().path
    }

    package var hasHistory: Bool {
        FileManager.default.fileExists(atPath: "\(self.path)/history.jsonl")
    }

    /// Reads the run, judges it, and works out its report.
    package func report() throws(UnusableFile) -> RunReport { self.report(of: try self.record()) }

    /// The same for a record of this run that has been read already.
    package func report(of record: RunRecord) -> RunReport {
        let history = record.history
        var details = record.details
        if details.id.isEmpty { details.id = self.name }
        for file in [Self.experiment, Self.drawn] where details.experimentText.isEmpty {
            details.experimentText = SharedYAML.text(of: self.text(file) ?? "")
            details.experimentFile = file
        }
        if !history.isOfExistingCluster { details.members = self.members(of: history) }
        let evaluation = record.evaluation()
        details.instances = evaluation.analysis.program.instances.map {
            MemberPage(name: $0, logTail: self.log(of: $0, in: history).lines)
        }
        let logs = RunLogs(of: self, history: history)
        if !evaluation.outcome.violations.isEmpty {
            details.witnessLog = logs.merged(around: evaluation.opening)
        }
        details.logExcerpt = logs.excerpt(around: ExcerptTimes(of: evaluation))
        return RunReport(evaluation, details: details).listing(self.artefacts())
    }

    /// The run's history, with the expectations recorded in its directory.
    package func record() throws(UnusableFile) -> RunRecord {
        self.record(of: try HistoryFile.read("\(self.path)/history.jsonl"))
    }

    /// The same for a history that has been read already.
    package func record(of history: History) -> RunRecord {
        RunRecord(ofRun: history, told: self.text(ReportForm.json.fileName))
    }

    /// What there is to show of the members' processes: units from `units`, logs from `logs`.
    package func members(of history: History) -> [MemberPage] {
        ClusterTimeline(of: history, until: .max).members.map { member in
            let unit = self.unit(of: member.name)
            let log = self.log(of: member.name, in: history)
            return MemberPage(
                name: member.name,
                arguments: Self.arguments(of: unit),
                unit: unit,
                logTail: log.lines,
                logBytesOmitted: log.omitted
            )
        }
    }

    /// The files of the run, by name; without the page itself, which cannot know its own size.
    package func artefacts() -> [Artefact] {
        // An enumeration would not follow a link, which `latest` is.
        let path = self.resolvedPath
        guard let files = FileManager.default.enumerator(atPath: path) else { return [] }
        var artefacts: [Artefact] = []
        for case let file as String in files where file != ReportForm.html.fileName {
            guard files.fileAttributes?[.type] as? FileAttributeType == .typeRegular else {
                // A member's data is the store's, and there may be a great deal of it; secrets are
                // for nobody who is sent the report.
                if Self.isHidden(file) { files.skipDescendants() }
                continue
            }
            let size = (files.fileAttributes?[.size] as? NSNumber)?.intValue ?? 0
            artefacts.append(Artefact(path: file, bytes: size))
        }
        return artefacts.sorted { $0.path < $1.path }
    }

    private static func isHidden(_ directory: String) -> Bool {
        let name = directory.split(separator: "/").last ?? ""
        return name == "data" || name.hasSuffix(".data") || name == "member"
            || name == "tern-secrets" || name == "tern-backups"
    }

    private var name: String {
        URL(fileURLWithPath: self.path).resolvingSymlinksInPath().lastPathComponent
    }

    /// A larger file counts as missing.
    private static let textBytesMax = 64 << 20

    func text(_ file: String) -> String? {
        let path = "\(self.path)/\(file)"
        guard let size = try? FileManager.default.attributesOfItem(atPath: path)[.size] as? Int,
            size <= Self.textBytesMax, let handle = FileHandle(forReadingAtPath: path)
        else { return nil }
        defer { try? handle.close() }
        return String(
            decoding: (try? handle.read(upToCount: Self.textBytesMax)) ?? Data(),
            as: UTF8.self
        )
    }

    private func unit(of member: String) -> String {
        let units = try? FileManager.default.contentsOfDirectory(atPath: "\(self.path)/units")
        let file = (units ?? []).sorted().first {
            $0 == "\(member).service" || $0.hasSuffix("-\(member).service")
        }
        // Reports are shared, and any text in a variable may be a secret.
        return (file.flatMap { self.text("units/\($0)") } ?? "").replacing(
            /(?m)^Environment="?([^=\n]+)=.*$/
        ) { "Environment=\($0.1)=(hidden)" }
    }

    /// The words of a unit's `ExecStart`, whose lines may be continued with a backslash.
    static func arguments(of unit: String) -> [String] {
        let joined = unit.replacingOccurrences(of: "\\\n", with: " ")
        let line = joined.split(separator: "\n").first { $0.hasPrefix("ExecStart=") }
        return line.map { $0.dropFirst("ExecStart=".count).split(separator: " ").map(String.init) }
            ?? []
    }

    private static let logLinesMax = 60
    /// How much of a log is read, from its end.
    private static let logBytesMax: UInt64 = 1 << 16

    /// The last lines of a member's log, and how many bytes stand before them; a name that leads out of
    /// the directory has none, because names are what a history says.
    private func log(of member: String, in history: History) -> (lines: [String], omitted: Int) {
        // A log may quote the keys of the snapshot.
        guard history[.privateData] == nil else { return ([], 0) }
        guard !member.contains("/"),
            let file = FileHandle(forReadingAtPath: "\(self.path)/logs/\(member).log")
        else { return ([], 0) }
        defer { try? file.close() }
        guard let size = try? file.seekToEnd(),
            (try? file.seek(toOffset: size - min(size, Self.logBytesMax))) != nil,
            let end = try? file.readToEnd()
        else { return ([], 0) }
        var lines = end.split(separator: UInt8(ascii: "\n"))
        // The first one began before what was read.
        if size > Self.logBytesMax, lines.count > 1 { lines.removeFirst() }
        lines = lines.suffix(Self.logLinesMax)
        let shown = lines.first.map { end.endIndex - $0.startIndex } ?? 0
        return (lines.map { String(decoding: $0, as: UTF8.self) }, Int(size) - shown)
    }
}

extension RunReport {
    /// One line of JSON that says where a report was put, and what it says.
    package func receipt(file: String) -> String {
        JSONText.object([
            ("file", .string(file)),
            ("verdict", .string(self.status.rawValue)),
            ("sentence", .string(self.sentence)),
        ]).compact()
    }
}
