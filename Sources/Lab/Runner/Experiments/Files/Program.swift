import Launchers
package import ClusterModel
import Clusters
package import Faults
import Platform
import TerminalText
import Verdicts

/// A program of the user, which runs beside the workload.
package struct Program: Sendable, Hashable {
    package static let instancesMax = 32
    /// The name of the program of the command line, and of one without a name.
    static let defaultName = "app"

    package var service = Service(name: Self.defaultName)
    package var count = 1
    /// How long it may take to exit by itself after the recovery, in nanoseconds; nil if the lab stops it.
    package var wait: Int64?
    /// Whether it is declared to run until the lab stops it.
    package var isService = false

    package var names: [String] { (1...self.count).map { "\(self.service.name)\($0)" } }
    package var text: String { ShellWord.line(self.service.command) }
}

extension Experiment.Mention {
    /// Whether it may name an instance, and is the program's name with any number.
    func looksLikeInstance(of program: Program) -> Bool {
        let name = program.service.name
        return self.allowsAnyProcess && self.member.hasPrefix(name)
            && Int(self.member.dropFirst(name.count)) != nil
    }
}

extension Experiment {
    /// The names of all programs' instances.
    package var instances: [String] { self.programs.flatMap(\.names) }

    /// Whether a step has `for: lease`.
    package var outlastsLeases: Bool { self.steps.contains { $0.outlastsLease == true } }

    /// Whether a fault cuts one of the instances off from members.
    package func cutsOffInstance(_ fault: Fault) -> Bool {
        fault.link != nil
            && fault.targets.contains { $0.needsProgram || self.instances.contains("\($0)") }
    }

    /// Applies the command line's program, and refuses an experiment that does not fit its programs.
    mutating func adaptToPrograms(_ options: RunPlan.Options) throws {
        if !options.program.isEmpty || options.instances != nil || options.wait != nil
            || options.ready != nil || options.isService
        {
            let index =
                self.programs.firstIndex { $0.service.name == Program.defaultName }
                ?? self.programs.count
            if index == self.programs.count, index > 0, options.program.isEmpty {
                throw UnfitExperiment(
                    description:
                        "--instances, --ready, --service and --wait apply to the program app; set those of the others in the file"
                )
            }
            if index == self.programs.count { self.programs.append(Program()) }
            if !options.program.isEmpty {
                self.programs[index].service.command = options.program
                self.programs[index].service.directory = try Files.workingDirectory()
            }
            if let count = options.instances { self.programs[index].count = count }
            if let text = options.ready { self.programs[index].service.readiness.output = text }
            if options.wait != nil || options.isService {
                (self.programs[index].wait, self.programs[index].isService) = (
                    options.wait, options.isService
                )
            }
        }
        self.election = options.election ?? self.election
        let needsProgram =
            self.expectations.exclusive || self.expectations.exitStatus != nil
            || self.expectations.convergesWithin != nil || self.expectations.takeoverWithin != nil
            || self.election != nil || self.outlastsLeases
            || self.steps.flatMap(\.fault.targets).contains(where: \.needsProgram)
            || self.nemesis?.targets?.contains { $0?.needsProgram == true } == true
        if self.programs.isEmpty
            ? needsProgram : self.programs.contains(where: \.service.command.isEmpty)
        {
            throw UnfitExperiment(
                description:
                    "this run needs a program: add it after --, as in tern run \(options.argument) -- ./my-service"
            )
        }
        guard !self.programs.isEmpty else { return }
        let instances = self.instances
        self.mentions.removeAll { instances.contains($0.member) && $0.allowsAnyProcess }
        for program in self.programs {
            _ = try program.service.located()
            let name = program.service.name
            guard let missing = self.mentions.first(where: { $0.looksLikeInstance(of: program) })
            else { continue }
            throw UnfitExperiment(
                description:
                    "\(missing.subject) names \(missing.member), but the program has \(Figures.quantity(program.count, "instance")); set \(name == Program.defaultName ? "--instances" : "its instances")"
            )
        }
        _ = try self.shareStore("beside a program")
        self.expectations.exitStatus = self.expectations.exitStatus ?? 0
        // A test suite cannot have a restart policy.
        self.expectations.serviceInstances = self.programs
            .filter { $0.isService || $0.service.restart != .no }.flatMap(\.names)
    }
}
