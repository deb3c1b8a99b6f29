import ArgumentParser
import Supervision

struct SuperviseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "supervise",
        abstract: "Supervise one cluster. Started by tern up and tern run.",
        shouldDisplay: false
    )

    @Argument(help: "Prepared cluster directory.")
    var directory: String

    @Option(help: "File descriptor on which to report that the members have started.")
    var report: Int32?

    @Option(help: "File descriptor whose end of file stops the cluster.")
    var lifeline: Int32?

    func run() async throws {
        try await SupervisorMain(
            SupervisorMain.Options(
                directory: self.directory,
                report: self.report,
                lifeline: self.lifeline
            )
        ).run()
    }
}
