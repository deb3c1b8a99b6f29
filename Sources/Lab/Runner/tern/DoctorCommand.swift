import Diagnostics
import ArgumentParser
import Basics
import ClusterCommands
import ClusterModel
import Clusters

struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Check the lab's prerequisites here, or on a cluster's hosts.",
        discussion: "Suggests a fix for each problem. Exits with 3 if a required check fails.",
        example: "tern doctor"
    )

    @Argument(
        help: "Cluster file whose faults, and under systemd whose hosts, to check.",
        completion: .file(extensions: ["yaml", "yml", "json"])
    )
    var file: String?

    @OptionGroup var launcher: LauncherOption
    @OptionGroup var options: OutputOptions

    func validate() throws {
        guard self.file != nil || self.launcher.launcher == nil else {
            throw ValidationError("--launcher requires a cluster file")
        }
    }

    func run() async throws {
        let cluster = try self.file.map {
            try ClusterPreview(
                file: $0,
                shipped: ShippedFiles.file($0),
                launcher: self.launcher.launcher
            ).cluster
        }
        var findings =
            if let cluster, cluster.usesSystemd {
                try await Doctor.examineHosts(of: cluster)
            } else {
                await Doctor.examine()
            }
        findings += cluster.map(Doctor.examineEndpoint) ?? []
        findings += cluster.map(Doctor.examineFaults) ?? []
        switch self.options.output {
        case .text: print(Screen.output.table(Doctor.text(findings)), terminator: "")
        case .json: print(Doctor.json(findings).pretty, terminator: "")
        }
        guard Doctor.isHealthy(findings) else { throw DoctorVerdict(findings) }
    }
}
