package import ClusterModel
package import Clusters

/// The differences between the units that should run on one host and those that do.
///
/// `tern status` prints them, and `tern up` removes them.
package struct HostComparison: Sendable {
    /// A host without members may be gone for good, and must not delay `tern status` for long.
    private static let formerHostLimit = Duration.seconds(5)

    package let installer: UnitInstaller
    /// The reason why the host could not be examined.
    ///
    /// Nothing else is known then.
    package private(set) var failure: String?
    /// Whether that is because ssh does not reach it.
    package private(set) var isLost = false
    /// The units whose files are missing, differ from the rendered ones, or are newer than systemd knows.
    package private(set) var wrongUnits: [String] = []
    /// The settings that the wrong units have and should not, by unit.
    private(set) var extraSettings: [String: [String]] = [:]
    /// The services that the host's target starts, and of which the lab has no record.
    private(set) var unknownUnits: [String] = []
    /// The units that exist, and should not.
    private(set) var obsoleteUnits: [String] = []
    /// Whether an installed cluster would not start at boot.
    private(set) var isDisabled = false
    /// The running members that started with other settings.
    package private(set) var outdatedMembers: [String] = []
    /// The running members whose next start would bring another release.
    package private(set) var membersWithNewProgram: [String] = []
    /// The versions that they still run, as far as those are known.
    package private(set) var replacedVersions: [MinorVersion] = []
    package private(set) var runningMembers: [String] = []
    /// The running members whose next start would fail.
    private var membersWithoutProgram: [(name: String, program: String)] = []
    /// The members that have no WAL.
    package private(set) var emptyMembers: [String] = []
    /// Nil on a host that should have no timer.
    package private(set) var backups: BackupHealth?

    /// Examines all hosts at once; there are none unless the cluster has lasting units.
    ///
    /// With `isBrief`, a host without members gets little time. Its units must not be changed on that basis.
    package static func all(
        of cluster: ResolvedCluster,
        isBrief: Bool = false
    ) async throws -> [HostComparison] {
        guard cluster.hasLastingUnits else { return [] }
        return try await cluster.installers().map { installer in
            Task<HostComparison, any Error> { await HostComparison(installer, isBrief: isBrief) }
        }.values()
    }

    package init(_ installer: UnitInstaller, isBrief: Bool = false) async {
        self.installer = installer
        do {
            let limit = isBrief && installer.isFormer ? Self.formerHostLimit : .seconds(30)
            self.compare(try await HostState(of: installer, within: limit))
        } catch {
            self.failure = (error as? ClustersError)?.reason ?? "\(error)"
            self.isLost = installer.isFormer
            if !self.isLost { self.isLost = await !installer.shell.isReachable() }
        }
    }

    private mutating func compare(_ state: HostState) {
        let (installer, cluster) = (self.installer, self.installer.cluster)
        self.obsoleteUnits = installer.unwantedUnits.filter {
            state[$0].file != nil || state[$0].hasProcess
        }
        guard !installer.isFormer else { return }
        self.isDisabled =
            installer.isPersistent && state[cluster.targetName]["UnitFileState"] != "enabled"
        if installer.hasBackupTimer { self.backups = state.backups(of: cluster) }
        let rendered = UnitRenderer(cluster, source: cluster.name).all()
        let known = (cluster.members + (cluster.removedMembers ?? [])).map(cluster.unitName(of:))
        self.unknownUnits = (state[cluster.targetName].file ?? [])
            .filter { $0.hasPrefix("Wants=\(cluster.unitPrefix)-") }
            .map { String($0.trimmingPrefix("Wants=")) }
            .filter { !known.contains($0) }
        for unit in rendered where installer.wantedUnits.contains(unit.name) {
            let (found, wanted) = (
                state[unit.name], unit.text.split(separator: "\n").map(String.init)
            )
            if found.file.map(Self.directives) != Self.directives(in: wanted)
                || found["NeedDaemonReload"] == "yes"
            {
                self.wrongUnits.append(unit.name)
                self.extraSettings[unit.name] = Self.settings(in: found.file ?? []).filter {
                    !wanted.contains($0)
                }
            }
            guard
                let member = installer.members.first(where: {
                    cluster.unitName(of: $0) == unit.name
                })
            else { continue }
            if found["empty"] != nil { self.emptyMembers.append(member.name) }
            if found["replaced"] != nil { self.membersWithNewProgram.append(member.name) }
            if let version = MinorVersion(found["replaced"]) {
                self.replacedVersions.append(version)
            }
            if found.hasProcess { self.runningMembers.append(member.name) }
            if let program = found["broken"] {
                self.membersWithoutProgram.append((member.name, program))
            }
            if Self.isOutdated(found, wanted: wanted) { self.outdatedMembers.append(member.name) }
        }
    }

    /// Whether a unit's process started with other settings than the wanted lines have.
    private static func isOutdated(_ unit: HostState.Unit, wanted: [String]) -> Bool {
        guard unit.hasProcess, let started = unit.startedFile else { return false }
        let settings = self.settings(in: wanted)
        if self.settings(in: started) != settings { return true }
        // Release 0.4.0 and other tools replace a file without keeping the one that was started.
        guard let arguments = unit.runningArguments else { return false }
        // A rendered unit has each argument on an indented line of its own.
        let words = settings.filter { $0.hasPrefix(" ") }.map { line in
            let word = line.drop { $0 == " " }
            return String(word.hasSuffix(" \\") ? word.dropLast(2) : word)
        }
        return self.settings(in: arguments.map(UnitText.commandWord)) != words
    }

    /// The members with old settings that would start again on the same release.
    package var membersToRestart: [String] {
        let excluded = self.membersWithNewProgram + self.membersWithoutProgram.map(\.name)
        return self.outdatedMembers.filter { !excluded.contains($0) }
    }

    private static func directives(in lines: [String]) -> [String] {
        lines.filter { !$0.isEmpty && !$0.hasPrefix("#") }
    }

    /// The directives that matter to a member with data, which ignores the flags `--initial-cluster*`.
    private static func settings(in lines: [String]) -> [String] {
        self.directives(in: lines).filter { line in
            !line.drop { $0 == " " || $0 == "\"" }.hasPrefix("--initial-cluster")
        }
    }

    /// A sentence with a remedy for each difference in the units.
    package var unitWarnings: [String] {
        let (name, host) = (self.installer.cluster.name, self.installer.shell.name)
        if let failure = self.failure {
            let remedy =
                "; if it is gone for good, take it out of the cluster file and apply the file"
            return [
                "the units on \(host) are unknown: \(failure)\(self.installer.isFormer ? remedy : "")"
            ]
        }
        var warnings = self.wrongUnits.map {
            "\($0) on \(host) is missing or was changed; write it again with tern up \(name)"
        }
        warnings += self.obsoleteUnits.map {
            "\($0) on \(host) no longer belongs to the cluster; remove it with tern up \(name)"
        }
        if self.isDisabled {
            warnings.append(
                "the units on \(host) do not start at boot; enable them with tern up \(name)"
            )
        }
        warnings += self.membersWithNewProgram.map {
            "\($0) changes its release at its next start; do that with tern restart \($0) -c \(name)"
        }
        warnings += self.membersWithoutProgram.map {
            "\($0.name) could not start again, because \($0.program) does not run on \(host); install it there"
        }
        for member in self.membersToRestart {
            let remedy =
                self.installer.cluster.hasQuorum(without: [member])
                ? "tern up \(name) restarts it once the others serve"
                : "tern restart \(member) -c \(name) applies the new ones, and interrupts the service"
            warnings.append("\(member) runs with its old settings; \(remedy)")
        }
        return warnings
    }

    package var backupWarnings: [String] {
        self.backups?.warnings(for: self.installer.cluster, on: self.installer.shell.host) ?? []
    }
}

extension [HostComparison] {
    /// The other machines that ssh does not reach.
    package var lostHosts: [String] { self.filter(\.isLost).compactMap(\.installer.shell.host) }

    /// A sentence if all hosts have a member that the lab's record lacks; otherwise nil.
    ///
    /// Someone has then changed the cluster from another copy of its state, and a repair would undo that.
    package var outdatedRecord: String? {
        let hosts = self.filter { $0.failure == nil && !$0.installer.isFormer }
        guard let first = hosts.first, hosts.allSatisfy({ !$0.unknownUnits.isEmpty }) else {
            return nil
        }
        return
            "the cluster has \(first.unknownUnits[0]), of which \(first.installer.cluster.stateDirectory)"
            + " has no record; copy that directory from the user who added the member"
    }
}
