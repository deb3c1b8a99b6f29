import ArgumentParser
import Foundation
import Lab
import Reports
import Verdicts

struct ReportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "report",
        abstract: "Tells a recorded run again: as one offline page, or for programs.",
        usage: "tern report [<directory>] [<options>]",
        discussion: """
            The page goes to report.html in the run's directory, whose other reports are written \
            with it; every other form goes to the standard output, and all go where --out says. The \
            run is judged again, and it ends as the run did: with 0 when it holds, 1 when it was \
            violated, 2 when it does not tell.
            """,
        example: "tern report latest --format md"
    )

    @Argument(help: "The run: its directory, its identifier, or latest.")
    var directory = "latest"

    @Option(help: "Where to put it; - for the standard output.", completion: .file())
    var out: String?

    @Option(help: "Its form: html, json, md or junit.")
    var format = ReportForm.html

    @OptionGroup var options: OutputOptions

    func run() throws {
        let files = try RunFiles(named: self.directory)
        let report = try files.report()
        let page = "\(files.path)/\(ReportForm.html.fileName)"
        let target = self.out ?? (self.format == .html ? page : "-")
        if target == "-" {
            print(report.text(as: self.format), terminator: "")
        } else {
            if self.out == nil {
                try report.write(to: RunDirectory(existing: files.path))
            } else {
                try RunFiles.write(report.text(as: self.format), to: target)
            }
            switch self.options.output {
            case .text: print("\(report.sentence)\nreport  \(target)")
            case .json: print(report.receipt(file: target))
            }
        }
        throw ExitCode(report.status.exitCode)
    }
}

extension ReportForm: ExpressibleByArgument {}
