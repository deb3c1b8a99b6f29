import Experiments
import ArgumentParser
import Faults

/// The user's program in a run.
struct ProgramOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Number of instances, named app1, app2 and so on. Overrides the experiment file.",
            valueName: "count"
        )
    )
    var instances: Int?

    @Option(
        help: ArgumentHelp(
            "Time after the recovery in which the program must exit by itself. By default, it gets SIGTERM.",
            valueName: "duration"
        ),
        transform: { try SpanText.parse($0) }
    )
    var wait: Int64?

    @Option(
        help: ArgumentHelp(
            "Text in the program's output for which the load and the faults wait.",
            valueName: "text"
        )
    )
    var ready: String?

    @Flag(help: "Declare that the program runs until the lab stops it, unlike a test suite.")
    var service = false

    @Option(
        help: ArgumentHelp(
            "Key or prefix of the program's election or lock in etcd, which the lab watches.",
            valueName: "key"
        )
    )
    var election: String?

    @Argument(
        parsing: .postTerminator,
        help: "Program to run during the faults, with its arguments."
    )
    var command: [String] = []

    var isGiven: Bool {
        !self.command.isEmpty || self.instances != nil || self.wait != nil || self.ready != nil
            || self.service || self.election != nil
    }

    func apply(to options: inout RunPlan.Options) {
        options.program = self.command
        options.instances = self.instances
        (options.wait, options.ready) = (self.wait, self.ready)
        (options.isService, options.election) = (self.service, self.election)
    }

    func validate() throws {
        if self.ready?.isEmpty == true { throw ValidationError("--ready needs a text") }
        if self.election?.isEmpty == true { throw ValidationError("--election needs a key") }
        if self.service, self.wait != nil {
            throw ValidationError("a service does not finish; remove --service or --wait")
        }
        if let count = self.instances, !(1...Program.instancesMax).contains(count) {
            throw ValidationError(
                "--instances must be from 1 to \(Program.instancesMax), not \(count)"
            )
        }
    }
}
