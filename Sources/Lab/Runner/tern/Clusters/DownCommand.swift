import ArgumentParser
import ClusterCommands
import ClusterModel
import Supervision

struct DownCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "down",
        abstract: "Stop a cluster, or clean up after a crash.",
        usage: "tern down [<name>] [<options>]",
        discussion: """
            Data and logs are kept for the next tern up, unless --volumes is given. Nothing is \
            deleted while any process uses a member's data. On an installed or remote cluster, \
            --volumes asks first.

            --volumes deletes the timer's backups only after that question or with --yes, and never \
            in a directory that you chose with stateDirectory or a symbolic link.
            """,
        example: "tern down five --volumes"
    )

    @OptionGroup var cluster: ClusterArgument

    @Flag(
        name: [.customShort("v"), .long],
        help: "Also delete the data, logs and other state."
    )
    var volumes = false

    @Flag(help: "Stop all clusters except installed ones.")
    var all = false

    @Flag(help: "Skip hosts that cannot be reached, and leave their members as they are.")
    var force = false

    @OptionGroup var dryRun: DryRunOption
    @OptionGroup var consent: ConsentOption
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let catalog = ClusterCatalog()
        let directories = try catalog.meantByDown(
            self.cluster.name,
            all: self.all,
            deletesData: self.volumes
        )
        if self.dryRun.isSet {
            var plans: [ChangePlan] = []
            for directory in directories {
                plans.append(try await self.down(of: directory).plan(deletesData: self.volumes))
            }
            return try self.options.finish(with: plans)
        }
        var results: [ClusterDown.Result] = []
        var failures: [any Error] = []
        // A cluster that cannot be removed does not keep the others up.
        for directory in directories {
            let down = self.down(of: directory)
            do {
                // The question must show the members that the cluster has now.
                if self.volumes { try await directory.refresh() }
                if let cluster = try? directory.cluster(), self.volumes, cluster.protectsData,
                    !cluster.hasForeignUnits
                {
                    let action = cluster.deletionText(keepsBackups: down.keepsBackups)
                    try self.consent.value.require(action, on: cluster)
                }
                if !self.volumes { try self.consent.value.requireToStop(in: directory) }
                let result = try await catalog.withLock(on: directory, progress: note) {
                    try await down.run(deletesData: self.volumes)
                }
                results.append(result)
            } catch {
                failures.append(error)
            }
        }
        if failures.isEmpty || !results.isEmpty {
            let text = ClusterText.down(
                results,
                skipping: self.all ? try catalog.installedNames() : []
            )
            print(try self.options.show(results, as: text))
        }
        for failure in failures.dropLast() { note("tern: \(failure)") }
        if let failure = failures.last { throw failure }
    }

    private func down(of directory: ClusterDirectory) -> ClusterDown {
        var down = ClusterDown(directory, isForced: self.force)
        // For such a cluster, the question names the backups.
        down.mayDeleteBackups = self.consent.yes || (try? directory.cluster())?.protectsData == true
        return down
    }
}
