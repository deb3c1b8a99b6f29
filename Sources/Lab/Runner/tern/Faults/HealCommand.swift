import ArgumentParser
import ClusterCommands

struct HealCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "heal",
        abstract: "Heal faults and verify that they have ended.",
        usage: "tern heal [<ids> ...] [<options>]",
        example: "tern heal --all"
    )

    @Argument(help: "Fault numbers. Optional if only one fault is active.")
    var ids: [Int] = []

    @Flag(help: "Heal all faults.")
    var all = false

    @OptionGroup var probes: ProbeOption
    @OptionGroup var cluster: ClusterOption
    @OptionGroup var options: OutputOptions

    func validate() throws {
        guard self.ids.isEmpty || !self.all else {
            throw ValidationError("give fault numbers or --all, not both")
        }
    }

    func run() async throws {
        let actions = self.probes.actions(on: try self.cluster.directory(), self.options)
        try self.options.finish(with: await actions.heal(self.ids, all: self.all))
    }
}
