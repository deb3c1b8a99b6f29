package import ClusterModel
import Clusters
import Platform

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
    /// A clause if the units have other members, programs or places than the lab knows of.
    private(set) var unknownChange: String?
    /// The units that exist, and should not.
    private(set) var obsoleteUnits: [String] = []
    /// The obsolete units in which a former member still runs.
    private var obsoleteMembers: [String] = []
    /// Whether an installed cluster would not start at boot.
    private(set) var isDisabled = false
    /// The running members that started with other settings.
    package private(set) var outdatedMembers: [String] = []
    /// The invocation IDs of those of them that systemd has seen serve, and whose earlier files are known.
    private(set) var revertibleInvocations: [String: String] = [:]
    /// The running members whose next start would bring another release.
    package private(set) var membersWithNewProgram: [String] = []
    /// The stores that they still run, as far as those are known.
    package private(set) var replacedStores: [String: MemberStore] = [:]
    /// The stores of the next start of those members, and of the stopped ones.
    package private(set) var nextStores: [String: MemberStore] = [:]
    /// The drop-in that replaces a member's command, by member.
    package private(set) var overrides: [String: String] = [:]
    package private(set) var runningMembers: [String] = []
    /// The members that an operator has stopped on purpose.
    package private(set) var stoppedMembers: [String] = []
    /// The running members whose next start would fail.
    private var membersWithoutProgram: [(name: String, program: String)] = []
    private var membersWithoutFile: [String] = []
    /// The members whose data is not there.
    package private(set) var emptyMembers: [String] = []
    /// The members whose units would start them without data.
    private(set) var unmarkedMembers: [ResolvedMember] = []
    /// Whether a member there is known to have served clients.
    package private(set) var hasServed = false
    package private(set) var record: ClusterRecord?
    /// The operator who holds the cluster's lock there.
    package private(set) var lockHolder: String?
    private(set) var certificates = CertificateHealth()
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

    /// Throws if the host cannot be examined.
    package static func examining(_ installer: UnitInstaller) async throws -> HostComparison {
        let host = await HostComparison(installer)
        guard let failure = host.failure else { return host }
        throw ClustersError("reading the units on \(installer.shell.name)", failure)
    }

    package init(_ installer: UnitInstaller, isBrief: Bool = false) async {
        self.installer = installer
        do {
            let limit = isBrief && installer.isFormer ? Self.formerHostLimit : .seconds(30)
            try self.compare(try await HostState(of: installer, within: limit))
        } catch {
            self.failure = (error as? ClustersError)?.reason ?? "\(error)"
            self.isLost = installer.isFormer
            if !self.isLost { self.isLost = await !installer.shell.isReachable() }
        }
    }

    private mutating func compare(_ state: HostState) throws {
        let (installer, cluster) = (self.installer, self.installer.cluster)
        let recorded = state[installer.recordHost.path]
        self.record = try installer.recordHost.record(printed: recorded["record"] ?? "")
        self.lockHolder = recorded["holder"]
        self.obsoleteUnits = installer.unwantedUnits.filter {
            state[$0].file != nil || state[$0].hasProcess
        }
        let backupUnits = [cluster.backupServiceName, cluster.backupTimerName]
        self.obsoleteMembers = self.obsoleteUnits.filter {
            state[$0].hasProcess && !backupUnits.contains($0) && $0 != cluster.targetName
        }
        guard !installer.isFormer else { return }
        self.isDisabled =
            installer.isPersistent && state[cluster.targetName]["UnitFileState"] != "enabled"
        if installer.hasBackupTimer { self.backups = state.backups(of: cluster) }
        self.certificates = CertificateHealth(of: installer, in: state)
        let rendered = UnitRenderer(cluster, source: cluster.name).all()
        for unit in rendered where installer.wantedUnits.contains(unit.name) {
            let (found, wanted) = (state[unit.name], Self.lines(of: unit.text))
            if found.file.map(Self.directives) != Self.directives(in: wanted)
                || found["NeedDaemonReload"] == "yes" || !Self.has(found.variables, of: unit)
            {
                self.wrongUnits.append(unit.name)
                // Variables may be secret, and may only have moved to their file.
                self.extraSettings[unit.name] = Self.settings(in: found.file ?? []).filter { line in
                    !wanted.contains { Self.uncontinued($0) == Self.uncontinued(line) }
                        && !(unit.variables != nil && line.hasPrefix("Environment="))
                }
            }
            let member = installer.members.first { cluster.unitName(of: $0) == unit.name }
            if let member { self.compare(member, with: found, wanted: unit) }
            if let file = found.file {
                self.noteUnknownChange(in: file, of: unit.name, wanted: wanted)
            }
        }
    }

    private mutating func compare(
        _ member: ResolvedMember,
        with unit: HostState.Unit,
        wanted: UnitRenderer.Unit
    ) {
        let (name, program) = (member.name, self.installer.cluster.executable(of: member))
        if unit.file == nil { self.membersWithoutFile.append(name) }
        if unit["empty"] != nil { self.emptyMembers.append(name) }
        if unit["marked"] == nil { self.unmarkedMembers.append(member) }
        if unit["marked"] != nil || unit["ActiveState"] == "active" { self.hasServed = true }
        if unit["running"] != nil { self.membersWithNewProgram.append(name) }
        self.replacedStores[name] = unit.store("running", at: program)
        self.nextStores[name] = unit.store("next", at: program)
        self.overrides[name] = unit["override"]
        if unit.hasProcess { self.runningMembers.append(name) }
        if unit.wasStopped { self.stoppedMembers.append(name) }
        if unit["broken"] != nil { self.membersWithoutProgram.append((name, program)) }
        guard unit["override"] == nil, Self.isOutdated(unit, wanted: wanted) else { return }
        self.outdatedMembers.append(name)
        if unit["ActiveState"] == "active", Self.differs(unit, from: wanted) {
            self.revertibleInvocations[name] = unit["InvocationID"]
        }
    }

    private static func lines(of text: String) -> [String] {
        text.split(separator: "\n").map(String.init)
    }

    /// A file of variables counts only for a unit that reads it.
    private static func has(_ variables: [String], of wanted: UnitRenderer.Unit) -> Bool {
        wanted.variables.map { Self.lines(of: $0) == variables.filter { !$0.isEmpty } } ?? true
    }

    /// Whether the files with which a unit's process started have other settings than the wanted ones.
    private static func differs(_ unit: HostState.Unit, from wanted: UnitRenderer.Unit) -> Bool {
        unit.startedFile.map(self.settings) != self.settings(in: self.lines(of: wanted.text))
            || !self.has(unit.startedVariables, of: wanted)
    }

    private mutating func noteUnknownChange(in file: [String], of unit: String, wanted: [String]) {
        let cluster = self.installer.cluster
        guard ![cluster.backupServiceName, cluster.backupTimerName].contains(unit) else { return }
        // The data is bound to these.
        let prefixes = [
            "Wants=\(cluster.unitPrefix)-", "ExecStart=", "--data-dir=", "--wal-dir=",
            "--initial-advertise-peer-urls=",
        ]
        func identity(_ lines: [String]) -> [Substring] {
            lines.map { $0.drop { $0 == " " || $0 == "\"" }.prefix { $0 != "\\" } }
                .filter { prefixes.contains(where: $0.hasPrefix) }
        }
        guard identity(file) != identity(wanted) else { return }
        let words = identity(file).flatMap { $0.split(separator: " ") }.joined(separator: " ")
        self.unknownChange = "\(unit) on \(self.installer.shell.name) has \(words)"
    }

    /// Whether a unit's process started with other settings than the wanted lines have.
    private static func isOutdated(_ unit: HostState.Unit, wanted: UnitRenderer.Unit) -> Bool {
        guard unit.hasProcess, unit.startedFile != nil else { return false }
        if self.differs(unit, from: wanted) { return true }
        // Release 0.4.0 and other tools replace a file without keeping the one that was started.
        guard let arguments = unit.runningArguments else { return false }
        // A rendered unit has each argument on an indented line of its own.
        let settings = self.settings(in: self.lines(of: wanted.text))
        let words = settings.filter { $0.hasPrefix(" ") }.map(Self.uncontinued)
        return self.settings(in: arguments.map(UnitText.commandWord)) != words
    }

    /// A line without its indentation, and without the backslash that continues it.
    private static func uncontinued(_ line: String) -> String {
        let text = line.drop { $0 == " " }
        return String(text.hasSuffix(" \\") ? text.dropLast(2) : text)
    }

    /// The members with old settings that would start again on the same release.
    package var membersToRestart: [String] {
        let excluded = self.membersWithNewProgram + self.membersWithoutProgram.map(\.name)
        return self.outdatedMembers.filter { !excluded.contains($0) }
    }

    /// The members that keep their units until their own restart, so that new settings reach one at a time.
    ///
    /// No restart would follow for a member that the cluster cannot spare, and a new peer URL has no way back.
    package var waitingMembers: [String] {
        let cluster = self.installer.cluster
        guard cluster.isInstalled == true, cluster.members.allSatisfy({ $0.formerPeerURL == nil })
        else { return [] }
        return self.membersToRestart.filter {
            self.revertibleInvocations[$0] != nil && !self.membersWithoutFile.contains($0)
                && cluster.hasRoom(toLose: [$0])
        }
    }

    /// Their units.
    package var waitingUnits: [String] {
        let cluster = self.installer.cluster
        return self.waitingMembers.compactMap { cluster[$0] }.map(cluster.unitName(of:))
    }

    /// The wrong units that can be written at once.
    var unitsToWrite: [String] { self.wrongUnits.filter { !self.waitingUnits.contains($0) } }

    private static func directives(in lines: [String]) -> [String] {
        lines.filter { !$0.isEmpty && !$0.hasPrefix("#") }
    }

    /// The keys that matter only at a start, or that systemd applies to a running unit.
    private static let keysWithoutRestart = [
        "ExecStartPre=", "ExecStartPost=", "StartLimit", "Restart", "StateDirectory",
        "WorkingDirectory=", "ReadWritePaths=", "After=",
    ]

    /// The directives that matter to a running member, which ignores the flags `--initial-cluster*`.
    private static func settings(in lines: [String]) -> [String] {
        var settings: [String] = []
        var needsRestart = true
        for line in self.directives(in: lines) {
            if !line.hasPrefix(" ") {
                needsRestart = !Self.keysWithoutRestart.contains(where: line.hasPrefix)
            }
            let isInitial = line.drop { $0 == " " || $0 == "\"" }.hasPrefix("--initial-cluster")
            if needsRestart, !isInitial { settings.append(line) }
        }
        return settings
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
        var warnings = self.unitsToWrite.map {
            "\($0) on \(host) is missing or was changed; write it again with tern up \(name)"
        }
        warnings += self.obsoleteUnits.map {
            let risk = self.obsoleteMembers.contains($0) ? ", but runs and may serve old data" : ""
            return
                "\($0) on \(host) no longer belongs to the cluster\(risk); remove it with tern up \(name)"
        }
        if self.isDisabled {
            warnings.append(
                "the units on \(host) do not start at boot; enable them with tern up \(name)"
            )
        }
        warnings += self.overrides.keys.sorted().compactMap(self.overrideText(of:))
        warnings += self.certificates.warnings
        warnings += self.membersWithoutProgram.map {
            "\($0.name) could not start again, because \($0.program) does not run on \(host); install it there"
        }
        for member in self.membersToRestart {
            let remedy =
                self.installer.cluster.hasRoom(toLose: [member])
                ? "tern up \(name) restarts it once the others serve"
                : "tern restart \(member) -c \(name) applies the new ones, and interrupts the service"
            warnings.append("\(member) runs with its old settings; \(remedy)")
        }
        return warnings
    }

    /// A sentence if a member's command is not the one of its unit.
    package func overrideText(of member: String) -> String? {
        self.overrides[member].map {
            "\($0) on \(self.installer.shell.name) replaces the command of \(member), which therefore ignores"
                + " the cluster file and upgrades; put its settings into that file, and remove the drop-in"
        }
    }

    package var backupWarnings: [String] {
        self.backups?.warnings(for: self.installer.cluster, on: self.installer.shell.host) ?? []
    }
}

extension [HostComparison] {
    /// The other machines that ssh does not reach.
    package var lostHosts: [String] { self.filter(\.isLost).compactMap(\.installer.shell.host) }

    /// A sentence if the hosts have no record, and their units have what the lab does not know; otherwise nil.
    ///
    /// Release 0.5.0 kept no record there. Another copy of its state may have changed the cluster, and a
    /// repair would undo that.
    package var outdatedState: String? {
        guard self.allSatisfy({ $0.record == nil }),
            let host = self.first(where: { $0.unknownChange != nil }),
            host.installer.cluster.pendingOperation == nil
        else { return nil }
        let cache = "\(host.installer.cluster.stateDirectory)/\(ResolvedCluster.recordName)"
        let start =
            Files.exists(cache)
            ? "use the state directory that made the change, or delete \(cache) and " : ""
        return
            "\(host.unknownChange ?? ""), which this machine does not know of; \(start)install a file that describes the units as they are"
    }
}
