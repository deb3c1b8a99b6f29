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

    @Option(help: "Process whose end stops the cluster.")
    var owner: Int32?

    @Option(help: "Start time of that process, in clock ticks since boot.")
    var ownerStart: UInt64 = 0

    @Flag(help: "Exit unless the cluster is installed.")
    var ifInstalled = false

    func run() async throws {
        var options = SupervisorMain.Options(
            directory: self.directory,
            report: self.report,
            lifeline: self.lifeline
        )
        options.owner = self.owner.map { ($0, self.ownerStart) }
        options.requiresInstallation = self.ifInstalled
        try await SupervisorMain(options).run()
    }
}
