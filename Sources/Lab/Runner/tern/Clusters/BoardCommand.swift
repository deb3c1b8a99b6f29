import ArgumentParser
import Board
import Glibc
import Supervision

struct BoardCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "board",
        abstract: "Serve a live web page that shows a cluster and injects faults.",
        usage: "tern board [<name>] [<options>]",
        discussion: """
            Prints the page's URL, and serves it on 127.0.0.1 until Ctrl-C or until the cluster is \
            down. The URL contains a token that controls the cluster. The page shows the members, \
            their links, a timeline and the logs. It can run a checked workload, and save the faults \
            as an experiment. For the board of a run, use tern run --board.

            Exits with 1 if the workload found a violation.
            """,
        example: "tern board five --port 8080"
    )

    @Option(help: ArgumentHelp("Port to listen on. By default, a free one.", valueName: "number"))
    var port: UInt16?

    @Flag(help: "Listen on 0.0.0.0, so that a container can publish the port.")
    var allInterfaces = false

    @OptionGroup var consent: ConsentOption
    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let directory = try ClusterCatalog().find(self.cluster.name, advice: "tern board NAME")
        let address = BoardAddress(port: self.port, hasAllInterfaces: self.allInterfaces)
        let board = try await ClusterBoard(directory, on: address, hasConsent: self.consent.yes)
        if let sentence = address.note(flag: "--all-interfaces") { note(sentence) }
        let options = self.options
        try await Interruption.whileWatching(isQuiet: true) {
            let isViolated = try await board.serve(
                announce: { print(try options.show(["url": $0], as: "board: \($0)")) },
                note: note
            )
            if isViolated { Glibc.exit(1) }
        }
    }
}
