import Histories
import Runs
import RunSets
import Experiments
import ArgumentParser
import ClusterCommands
import Foundation
import Platform
import Reports

struct ReportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report",
        abstract: "Regenerate the report of a recorded run or set.",
        usage: "tern report [<directory>] [<options>]",
        discussion: """
            Checks the run again. The HTML report is a self-contained page. It is written to \
            report.html in the run directory, and the other reports there are updated with it. \
            Other formats go to standard output. --out overrides either destination.

            Exits with 0 for Holds, 1 for Violated and 2 for Inconclusive.
            """,
        example: "tern report latest --format md"
    )

    @Argument(help: "Run directory, run ID, or latest.")
    var directory = "latest"

    @Option(help: "Output file, or - for standard output.", completion: .file())
    var out: String?

    @Option(help: "Report format.")
    var format = ReportForm.html

    @Option(
        help: ArgumentHelp(
            "Shell command that judges a run of your own workload, in place of the recorded results. The history stays as it is.",
            valueName: "command"
        )
    )
    var checker: String?

    @OptionGroup var options: OutputOptions

    /// Regenerates the reports of a set from its samples.
    private func run(_ report: any SetResult, in directory: RunDirectory) throws {
        switch self.out {
        case nil where self.format == .html:
            throw try self.options.output.show(report.write(to: directory), in: directory)
        case nil, "-": print(try report.text(as: self.format), terminator: "")
        case let file?: try OutputFile.write(report.text(as: self.format).utf8, to: file)
        }
        throw ExitCode(report.status.exitCode)
    }

    private func report(of files: RunFiles) async throws -> RunReport {
        var record = try files.record()
        if let command = self.checker {
            guard record.history.hasOwnWorkload else {
                throw UnusableFile(
                    "\(self.directory) is not a run of your own workload. Remove --checker."
                )
            }
            record.history = try await OwnChecker.judging(record.history, with: command)
        }
        return files.report(of: record)
    }

    func run() async throws {
        if let (set, path) = try RunSet.named(self.directory) {
            guard self.checker == nil else {
                throw UnusableFile(
                    "\(self.directory) is a set of runs. Give --checker the directory of one run."
                )
            }
            return try self.run(set.report, in: RunDirectory(existing: path))
        }
        let files = try RunFiles(named: self.directory)
        let report = try await self.report(of: files)
        let page = "\(files.path)/\(ReportForm.html.fileName)"
        let target = self.out ?? (self.format == .html ? page : "-")
        if target == "-" {
            print(report.text(as: self.format), terminator: "")
        } else {
            if self.out == nil {
                try report.write(to: RunDirectory(existing: files.path))
            } else {
                try OutputFile.write(report.text(as: self.format).utf8, to: target)
            }
            switch self.options.output {
            case .text:
                let path = Screen.shortened(path: target)
                print(Screen.output.prose("\(report.sentence)\nreport  \(path)"))
            case .json: print(report.receipt(file: target))
            }
        }
        throw ExitCode(report.status.exitCode)
    }
}

extension ReportForm: ExpressibleByArgument {}
