import ArgumentParser
import Basics
import Checkers
import ClusterCommands
import Clusters
import Foundation
import Histories
import Platform
import Reports
import Runs
import Verdicts

/// Says whether a recorded history keeps the store's promise.
struct CheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Check a recorded run, a history or a running store.",
        usage:
            "tern check <file> [<files> ...] [<options>]\ntern check kubernetes --endpoint <endpoints> [<options>]",
        discussion: """
            A run recorded by tern is checked against its expectations. Any other history is \
            checked for linearizability, watch and lease guarantees, and permissions, as far as it \
            records them. Exits with 0 if the checks pass, 1 on a violation, 2 if the result is \
            inconclusive or no operation completed, and 64 if the file is not a readable history.

            tern check kubernetes tests a running store with the calls that kube-apiserver makes, \
            through each endpoint in turn. It writes only under its own key prefix. Exits with 0 if \
            all requirements are met, 1 if not, and 3 if an endpoint is unreachable.
            """,
        example: "tern check .tern/runs/latest"
    )

    enum Format: String, ExpressibleByArgument, CaseIterable {
        case tern
        case jepsen
        case porcupineKeyValue = "porcupine-kv"
    }

    @Argument(help: "History file, or a run directory such as .tern/runs/latest.")
    var file: String

    @Argument(help: "More histories. The exit status is the worst of all.")
    var files: [String] = []

    @Option(
        help: """
            History format: tern, jepsen (a test's directory, EDN, JSON or a log, with \
            list-append transactions, registers or sets) or porcupine-kv \
            (Porcupine's key-value test histories).
            """
    )
    var format = Format.tern

    @Option(
        help: ArgumentHelp(
            "Level that list-append transactions must meet: read-committed, snapshot, serializable or strict, or Elle's name for it. By default, the level that the run expected, or strict.",
            valueName: "level"
        ),
        completion: .list(IsolationLevel.allCases.map(\.rawValue)),
        transform: IsolationLevel.named
    )
    var isolation: IsolationLevel?

    @Option(help: ArgumentHelp("Initial value of Jepsen's registers, or nil.", valueName: "value"))
    var initial: String?

    @Flag(help: "Read the values of Jepsen's registers as [version value], as in its test of etcd.")
    var versioned = false

    @Flag(help: "Count a stale read of Jepsen's sets as a violation.")
    var linearizable = false

    @Option(
        help: ArgumentHelp(
            "Shell command that judges a run of your own workload, in place of the recorded results.",
            valueName: "command"
        )
    )
    var checker: String?

    @OptionGroup var options: OutputOptions

    @Flag(help: "Check serializable reads only against the state at their own revision.")
    var serializableReadsMayBeStale = false

    @Option(
        name: [.customLong("endpoint"), .customLong("endpoints")],
        help: ArgumentHelp(
            "Comma-separated HOST:PORT list for tern check kubernetes. Repeatable.",
            valueName: "endpoints"
        )
    )
    var endpoints: [EndpointList] = []

    @OptionGroup(title: "For tern check kubernetes") var tls: TLSOptions

    func validate() throws {
        if self.format != .jepsen, self.initial != nil || self.linearizable {
            throw ValidationError("--initial and --linearizable apply only to --format jepsen")
        }
        if self.format != .jepsen, self.versioned {
            throw ValidationError("--versioned applies only to --format jepsen")
        }
        guard self.file == "kubernetes" else {
            if !self.endpoints.isEmpty {
                throw ValidationError("--endpoint applies only to tern check kubernetes")
            }
            if self.tls.isGiven {
                throw ValidationError(
                    "--cacert, --cert and --key apply only to tern check kubernetes"
                )
            }
            return
        }
        guard self.endpoints.isEmpty || self.files.isEmpty else {
            throw ValidationError("tern check kubernetes takes no files")
        }
        // A history or a run may have that name.
        guard self.endpoints.isEmpty, !FileManager.default.fileExists(atPath: self.file) else {
            return
        }
        throw ValidationError("tern check kubernetes requires --endpoint HOST:PORT")
    }

    func run() async throws {
        guard self.endpoints.isEmpty else {
            try self.refuseIsolation()
            try self.refuseChecker()
            let check = KubernetesCheck(
                endpoints: self.endpoints.resolvingMembers(),
                tls: self.tls.isGiven ? try self.tls.context() : nil
            )
            return try await check.run(self.options)
        }
        var statuses: [Int32] = []
        for file in [self.file] + self.files {
            if !self.files.isEmpty, self.options.output == .text { print("\(file):") }
            var command = self
            command.file = file
            do {
                try await command.checkFile()
            } catch let status as ExitCode {
                statuses.append(status.rawValue)
            } catch let error as UnusableFile where !self.files.isEmpty {
                note("tern: \(error)")
                // So that the lines stay in step with the files.
                if self.options.output == .json {
                    print(JSONText.object([("error", .string("\(error)"))]).compact())
                }
                statuses.append(error.exitCode)
            }
        }
        throw ExitCode(statuses.contains(1) ? 1 : statuses.max() ?? 0)
    }

    /// Prints the verdict on `file`, and throws its exit status.
    private func checkFile() async throws {
        let file = ImportedFile(path: self.file)
        switch self.format {
        case .tern: try await self.judge()
        case .jepsen: try self.judge(imported: await file.jepsen(hasVersions: self.versioned))
        case .porcupineKeyValue: try self.judge(imported: await file.porcupineKeyValue())
        }
    }

    private func judge(imported history: History) throws {
        try self.refuseChecker()
        var history = history
        if let warning = history.imported?.warning { note("warning: \(self.file), \(warning)") }
        let hasRegisters = !history.model.countsLostWrites
        guard !hasRegisters || !history.operations.isEmpty else {
            let advice = self.format == .jepsen ? ", or give the test's history.edn" : ""
            throw UnusableFile(
                "\(self.file) contains no operations in \(self.format.rawValue) format. Check --format\(advice)."
            )
        }
        guard hasRegisters || !self.versioned else {
            throw UnusableFile("\(self.file) has no registers. Remove --versioned.")
        }
        if let initial = self.initial {
            guard hasRegisters else {
                throw UnusableFile("\(self.file) has no registers. Remove --initial.")
            }
            history.start(from: initial)
        }
        let expectations = try self.expectations(forImported: history)
        let evaluation = ImportedEvaluation(of: history, against: expectations)
        let verdict = evaluation.verdict
        print(self.options.output == .json ? verdict.json : Screen.output.prose(verdict.text))
        throw ExitCode(evaluation.status.exitCode)
    }

    private func expectations(forImported history: History) throws -> Expectations {
        var expectations = Expectations(forImported: history)
        guard history.model.hasTransactions else {
            try self.refuseIsolation()
            if self.linearizable { expectations.linearizable = true }
            return expectations
        }
        guard !self.linearizable else {
            throw UnusableFile(
                "\(self.file) has transactions. Use --isolation in place of --linearizable."
            )
        }
        if let source = history.imported, !source.hasRealTime {
            let limit =
                "\(self.file) has no invocations, so strict serializability cannot be checked."
            guard self.isolation != .strict else {
                throw UnusableFile("\(limit) Use --isolation serializable.")
            }
            note("warning: \(limit) All its transactions count as concurrent.")
        }
        if let level = self.isolation { expectations.isolation = level }
        return expectations
    }

    /// Checks a history in the lab's own format.
    private func judge() async throws {
        var record = try await Self.record(self.file)
        if let command = self.checker {
            if !record.history.hasOwnWorkload { try self.refuseChecker() }
            record.history = try await OwnChecker.judging(record.history, with: command)
        }
        if self.serializableReadsMayBeStale {
            record.expectations.serializableReadsMayBeStale = true
        }
        if !record.history.model.hasTransactions { try self.refuseIsolation() }
        if let level = self.isolation { record.expect(level) }
        let text = CheckText(record)
        print(self.options.output == .json ? text.json : Screen.output.prose(text.text))
        if let command = self.checker, RunFiles(path: self.file).hasHistory {
            let line = ShellWord.line(["tern", "report", self.file, "--checker", command])
            note("note: the run's report has the recorded results; replace them with \(line)")
        }
        throw ExitCode(text.evaluation.status.exitCode)
    }

    private func refuseChecker() throws {
        guard self.checker != nil else { return }
        throw UnusableFile("\(self.file) is not a run of your own workload. Remove --checker.")
    }

    private func refuseIsolation() throws {
        guard self.isolation != nil else { return }
        throw UnusableFile("\(self.file) has no list-append transactions. Remove --isolation.")
    }

    /// Reads a history file, or what a run's directory has.
    private static func record(_ argument: String) async throws -> RunRecord {
        var isDirectory: ObjCBool = false
        let isThere = FileManager.default.fileExists(atPath: argument, isDirectory: &isDirectory)
        guard isThere, isDirectory.boolValue else {
            return RunRecord(ofFile: try await ImportedFile(path: argument).tern())
        }
        let run = RunFiles(path: argument)
        guard run.hasHistory else {
            if let file = ImportedFile.plainOrCompressed("\(argument)/history.jsonl") {
                return run.record(of: try await file.tern())
            }
            if ImportedFile.ofJepsenTest(in: argument) != nil {
                throw UnusableFile("\(argument) has a history of Jepsen's. Add --format jepsen.")
            }
            if Files.isFile("\(argument)/\(RunSet.fileName)") {
                throw UnusableFile(
                    "\(argument) is a set of runs; give the directory of one run, as linked in its report.html."
                )
            }
            throw UnusableFile(
                "\(argument) is a directory without a history.jsonl. Give a history file"
                    + " or a run directory."
            )
        }
        return try run.record()
    }
}
