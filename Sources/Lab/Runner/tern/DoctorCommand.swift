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
        help: "Cluster file whose requirements and faults to check.",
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
        let findings =
            if let file = self.file { try await self.examine(file) } else { await Doctor.examine() }
        switch self.options.output {
        case .text: print(Screen.output.table(Doctor.text(findings)), terminator: "")
        case .json: print(Doctor.json(findings).pretty, terminator: "")
        }
        guard Doctor.isHealthy(findings) else { throw DoctorVerdict(findings) }
    }

    private func examine(_ file: String) async throws -> [Doctor.Finding] {
        func resolve(needsPrograms: Bool) throws -> ResolvedCluster {
            try ClusterPreview(
                file: file,
                shipped: ShippedFiles.file(file),
                launcher: self.launcher.launcher,
                needsPrograms: needsPrograms
            ).cluster
        }
        let cluster = try resolve(needsPrograms: false)
        var findings: [Doctor.Finding]
        if cluster.usesSystemd {
            findings = try await Doctor.examineHosts(of: cluster)
        } else {
            let start = Doctor.examineStart { try resolve(needsPrograms: true) }
            findings = await Doctor.examine() + start
            // No fault works on a cluster that cannot start.
            guard Doctor.isHealthy(start) else { return findings }
        }
        findings += Doctor.examineEndpoint(of: cluster)
        return findings + Doctor.examineFaults(on: cluster)
    }
}
