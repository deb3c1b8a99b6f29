import ArgumentParser
import Basics
import Clusters
import Lab

struct DoctorCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Check the lab's prerequisites on this machine.",
        discussion: "Suggests a fix for each problem. Exits with 3 if a required check fails.",
        example: "tern doctor"
    )

    @OptionGroup var options: OutputOptions

    func run() throws {
        let findings = Doctor.examine()
        switch self.options.output {
        case .text: print(Screen.output.table(Doctor.text(findings)), terminator: "")
        case .json: print(Doctor.json(findings).pretty, terminator: "")
        }
        guard Doctor.isHealthy(findings) else { throw DoctorVerdict(findings) }
    }
}
