import Launchers
import ArgumentParser
import ClusterCommands
import ClusterModel
import Clusters
import Supervision

extension UnitsCommand {
    struct Install: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "install",
            abstract: "Install a cluster's units on its hosts, and start them.",
            usage: "tern units install <file> [<options>]",
            discussion: """
                The units start at boot and run without tern. Run it again to apply a changed file: \
                members with changed settings restart one at a time, if the others keep the quorum. \
                It never adds, removes or upgrades a running member. Each host keeps a record of the \
                cluster, so any machine with the file and root on the hosts can manage it.
                """,
            example: "tern units install my-cluster.yaml"
        )

        @Argument(
            help: "Cluster file, or the name of a shipped cluster.",
            completion: .file(extensions: ["yaml", "yml", "json"])
        )
        var file: String

        @Option(
            help:
                "Store to run: etcd, a release such as etcd@3.5.24, or tern for ternd. Overrides the cluster file."
        )
        var store: StoreChoice?

        @Flag(
            help:
                "Move a running cluster from the units that the file names to tern's, with its settings."
        )
        var takeOver = false

        @Flag(
            name: .customLong("new-ca"),
            help: "With tls: auto, make the members also trust a new CA of this machine."
        )
        var addsAuthority = false

        @Flag(
            name: .customLong("clients-trust-new-ca"),
            help:
                "Declare that all clients trust the new CA, and give the members its certificates."
        )
        var clientsTrustNewAuthority = false

        @OptionGroup var dryRun: DryRunOption
        @OptionGroup var consent: ConsentOption
        @OptionGroup var timeout: TimeoutOption
        @OptionGroup var launcher: LauncherOption
        @OptionGroup var options: OutputOptions

        func run() async throws {
            let catalog = ClusterCatalog()
            var request = try UpRequest(
                word: self.file,
                nodes: nil,
                name: nil,
                store: self.store,
                catalog: catalog
            )
            request.installs = true
            request.installation.consent = self.consent.value
            request.installation.takesOver = self.takeOver
            request.installation.addsAuthority = self.addsAuthority
            request.installation.clientsTrustNewAuthority = self.clientsTrustNewAuthority
            try request.choose(self.launcher.launcher, in: catalog)
            let up = ClusterUp(
                request,
                timeout: try self.timeout.limit(),
                catalog: catalog,
                progress: note
            )
            if self.dryRun.isSet { return try await self.options.finish(with: [up.plan()]) }
            let result = try await Interruption.whileWatching { try await up.run() }
            print(try self.options.show(result, as: ClusterText.up(result)))
        }
    }

    struct Diff: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "diff",
            abstract: "Compare the installed units with a cluster file.",
            usage: "tern units diff <file> [<options>]",
            discussion: "Exits with 1 if a unit is missing or differs, like diff.",
            example: "tern units diff my-cluster.yaml"
        )

        @Argument(
            help: "Cluster file, or the name of an installed cluster.",
            completion: .file(extensions: ["yaml", "yml", "json"])
        )
        var file: String

        @OptionGroup var launcher: LauncherOption
        @OptionGroup var options: OutputOptions

        func run() async throws {
            _ = try await UpRequest.findCluster(
                describedBy: self.file,
                launcher: self.launcher.launcher
            )
            let preview = try ClusterPreview(
                file: self.file,
                shipped: ShippedFiles.file(self.file),
                launcher: self.launcher.launcher
            )
            let differences = try await InstalledUnits(preview.cluster).differences(
                toUnitsOf: preview.file
            )
            let text =
                differences.isEmpty
                ? "the installed units are up to date"
                : String(differences.map(\.diff).joined().dropLast())
            print(
                self.options.output == .json ? try self.options.show(differences, as: text) : text
            )
            if !differences.isEmpty { throw ExitCode(1) }
        }
    }

    struct Uninstall: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "uninstall",
            abstract: "Stop an installed cluster and remove its units.",
            usage: "tern units uninstall <name> [<options>]",
            discussion: """
                The data stays until tern down --volumes. Units that tern did not render are left \
                running, and only forgotten.
                """,
            example: "tern units uninstall my-cluster"
        )

        @Argument(help: "Name of an installed cluster.")
        var name: String

        @Flag(help: "Undo --take-over: move the members back to their former units, one at a time.")
        var handBack = false

        @Flag(
            help:
                "Skip hosts that cannot be reached. With --hand-back, also do not wait for a quorum."
        )
        var force = false

        @OptionGroup var dryRun: DryRunOption
        @OptionGroup var options: OutputOptions

        func run() async throws {
            let directory = try ClusterCatalog().find(self.name, among: .any)
            let down = ClusterDown(directory, isForced: self.force)
            if self.dryRun.isSet {
                let plan = try await self.handBack ? down.planHandBack() : down.planUninstall()
                return try self.options.finish(with: [plan])
            }
            let result = try await ClusterCatalog().withLock(on: directory, progress: note) {
                try await self.handBack ? down.handBack(progress: note) : down.uninstall()
            }
            print(try self.options.show(result, as: ClusterText.uninstalled(result)))
        }
    }
}
