import Clusters
import Faults
import Platform
import Verdicts
import Workloads

/// The user's program, which runs beside the workload.
package struct Program: Sendable, Hashable {
    package static let instancesMax = 32
    /// The prefix of the workload's keys in a run with a program.
    static let workloadPrefix = "/tern-workload/"

    var command: [String] = []
    var instances = 1
    /// The working directory, as an absolute path.
    var directory = ""
    /// How long it may take to exit by itself after the recovery, in nanoseconds; nil if the lab stops it.
    var wait: Int64?

    var names: [String] { (1...self.instances).map { "app\($0)" } }
    var text: String { self.command.map(ShellWord.quoted).joined(separator: " ") }

    var executable: String? {
        guard let name = self.command.first else { return nil }
        let isRelative = name.contains("/") && !name.hasPrefix("/")
        return Executables.find(isRelative ? "\(self.directory)/\(name)" : name).flatMap {
            Files.isFile($0) ? $0 : nil
        }
    }

    func isInstance(_ target: Target) -> Bool {
        target.needsProgram || self.names.contains("\(target)")
    }

    func isTarget(of fault: Fault) -> Bool { fault.targets.contains(where: self.isInstance) }

    /// The instances of a fault, and the members that it separates them from; nil if it is not supported.
    func sides(of fault: Fault) -> (instances: [Target], members: [Target])? {
        let instances = fault.targets.filter(self.isInstance)
        let members = fault.targets.filter { !self.isInstance($0) }
        if let process = fault.process {
            return members.isEmpty && process.point == nil ? (instances, []) : nil
        }
        guard let link = fault.link, link.effect.blocks, !fault.endsAtSnapshot else { return nil }
        switch link.topology {
        case .around where members.isEmpty: return (instances, [.all])
        case .between(let one, let other, false)
        where [one, other].contains(instances) && !members.contains(.clients):
            return (instances, members)
        default: return nil
        }
    }
}

extension Experiment {
    /// Applies the command line's program, and refuses an experiment that does not fit it.
    mutating func adaptToProgram(_ options: RunPlan.Options) throws {
        var program = self.program ?? Program()
        if !options.program.isEmpty {
            (program.command, program.directory) = (options.program, try Files.workingDirectory())
        }
        program.instances = options.instances ?? program.instances
        program.wait = options.wait ?? program.wait
        let faults = self.steps.map(\.fault)
        guard let name = program.command.first else {
            if self.program != nil || options.instances != nil || options.wait != nil
                || self.expectations.exclusive
                || self.expectations.exitStatus != nil
                || faults.flatMap(\.targets).contains(where: \.needsProgram)
            {
                throw UnfitExperiment(
                    description:
                        "this run needs a program: add it after --, as in tern run \(options.argument) -- ./my-service"
                )
            }
            return
        }
        guard program.executable != nil, Files.isDirectory(program.directory) else {
            throw UnfitExperiment(
                description:
                    "cannot run \"\(name)\" in \(program.directory): there is no such executable file; check its path and its permissions"
            )
        }
        if let fault = faults.first(where: {
            program.isTarget(of: $0) && program.sides(of: $0) == nil
        }) {
            throw UnfitExperiment(
                description:
                    "\"\(fault)\" cannot be injected: instances can be killed, stopped, paused, restarted or isolated"
                    + " on their own and without --at, and cut off from members in both directions"
            )
        }
        if faults.contains(where: { $0.kind == .restore }) {
            throw UnfitExperiment(
                description:
                    "a run with a program cannot be checked across a restore; remove one of them"
            )
        }
        self.mentions.removeAll {
            program.names.contains($0.member) && $0.subject != "clientPinning"
        }
        if let missing = self.mentions.first(where: { $0.member.wholeMatch(of: /app\d+/) != nil }) {
            throw UnfitExperiment(
                description:
                    "\(missing.subject) names \(missing.member), but the program has \(Figures.quantity(program.instances, "instance")); set --instances"
            )
        }
        _ = try self.shareStore("beside a program")
        self.expectations.exitStatus = self.expectations.exitStatus ?? 0
        self.program = program
    }

    /// The faults of a schedule that the cluster's supervisor injects.
    func clusterFaults(of schedule: FaultSchedule) -> FaultSchedule {
        FaultSchedule(schedule.steps.filter { self.program?.isTarget(of: $0.fault) != true })
    }
}
