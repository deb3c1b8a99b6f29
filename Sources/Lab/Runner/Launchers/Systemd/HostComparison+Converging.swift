import ClusterModel
import Clusters

/// The steps that remove a host's differences. None touches the process or the data of a current member.
///
/// Each returns a sentence for every change.
extension HostComparison {
    /// Stops and deletes the obsolete units, and moves the data of their members aside.
    package func removeObsoleteUnits() async throws -> [String] {
        guard !self.obsoleteUnits.isEmpty else { return [] }
        let (cluster, shell) = (self.installer.cluster, self.installer.shell)
        var changes = self.obsoleteUnits.map { "removed \($0) from \(shell.name)" }
        try await shell.run(
            self.installer.script(stopping: self.obsoleteUnits),
            for: "stopping obsolete units",
            within: HostShell.longLimit
        )
        let used = self.installer.members.flatMap(cluster.storage(of:))
        let removed = self.installer.absentMembers.filter {
            self.obsoleteUnits.contains(cluster.unitName(of: $0))
        }
        for path in removed.flatMap(cluster.storage(of:))
        where !used.contains(where: { "\($0)/".hasPrefix("\(path)/") }) {
            guard let aside = try? await DataSwap(of: path, on: shell, keepsData: true).moveAside()
            else { continue }
            changes.append("kept the old data in \(aside) on \(shell.name)")
        }
        for member in removed { try await self.installer.unmark(member) }
        if self.obsoleteUnits.contains(cluster.backupTimerName) {
            // The cluster may be restored before this host has a timer again.
            // Its own members tell the place of its backups, which differs between local and remote hosts.
            var own = cluster
            own.members = self.installer.members + self.installer.absentMembers
            try await UnitInstaller(own, on: shell).endBackupSeries()
            try await shell.remove(own.backupMetricsPath)
            changes.append("kept the backups in \(own.snapshotDirectory) on \(shell.name)")
        }
        // The files go last, so that an interrupted removal is found again.
        try await shell.run(
            self.installer.script(removing: self.obsoleteUnits),
            for: "removing obsolete units"
        )
        return changes
    }

    /// Keeps the members of a cluster that has served from starting empty, unless an operation has them.
    package func markMembers() async throws {
        let joining = self.installer.cluster.pendingOperation?.members ?? []
        try await self.installer.mark(self.unmarkedMembers.filter { !joining.contains($0.name) })
    }

    /// Whether a unit or a generated secret is missing or wrong.
    package var lacksFiles: Bool { !self.unitsToWrite.isEmpty || self.certificates.isIncomplete }

    /// Writes the wrong units from `directory`, and enables the cluster.
    package func writeUnits(from directory: String) async throws -> [String] {
        let (installer, host) = (self.installer, self.installer.shell.name)
        guard self.lacksFiles || self.isDisabled else { return [] }
        // A host that has lost a unit may lack the certificates and the program too.
        let files = try installer.files(from: directory, without: self.waitingUnits)
        try await installer.install(files, replacesPrograms: false)
        try await installer.reload()
        return self.unitsToWrite.map(self.sentence(forWriting:))
            + (self.certificates.isIncomplete ? ["wrote the missing secrets on \(host)"] : [])
            + (self.isDisabled ? ["enabled the units on \(host)"] : [])
    }

    /// Writes the unit of a waiting member from `directory`.
    package func writeUnit(of name: String, from directory: String) async throws -> [String] {
        let installer = self.installer
        guard self.waitingMembers.contains(name),
            let unit = installer.cluster[name].map(installer.cluster.unitName(of:)),
            self.wrongUnits.contains(unit)
        else { return [] }
        try await installer.install(
            installer.files(of: unit, from: directory),
            replacesPrograms: false
        )
        try await installer.reload()
        return [self.sentence(forWriting: unit)]
    }

    private func sentence(forWriting unit: String) -> String {
        let extra = (self.extraSettings[unit] ?? []).map { line in
            let setting = line.hasSuffix(" \\") ? line.dropLast(2) : line[...]
            return "\n    dropped \(setting.drop(while: \.isWhitespace))"
        }
        return "wrote \(unit) on \(self.installer.shell.name)\(extra.joined())"
    }

    /// Gives a member the files with which it ran at the time of this comparison; false if those are unknown.
    package func revertUnit(of name: String) async throws -> Bool {
        let cluster = self.installer.cluster
        guard let invocation = self.revertibleInvocations[name], let member = cluster[name] else {
            return false
        }
        try await self.installer.revert(cluster.unitName(of: member), to: invocation)
        return true
    }

    /// A phrase for each change that the other functions would make, apart from the units of waiting members.
    package var plannedChanges: [String] {
        guard self.failure == nil else { return [] }
        let host = self.installer.shell.name
        return self.obsoleteUnits.map { "remove \($0) from \(host)" }
            + (self.certificates.isIncomplete ? ["write the secrets on \(host)"] : [])
            + self.unitsToWrite.map { "write \($0) on \(host)" }
            + (self.isDisabled ? ["enable the units on \(host)"] : [])
            + (self.backups?.isTimerRunning == false ? ["start the backup timer on \(host)"] : [])
    }

    /// Starts the backup timer, and the target of an installed cluster.
    package func startUnits() async throws -> [String] {
        let installer = self.installer
        guard self.failure == nil, !installer.isFormer else { return [] }
        if installer.isPersistent { try await installer.startTarget() }
        guard let backups = self.backups, !backups.isTimerRunning else { return [] }
        try await installer.startBackupTimer()
        return ["started the backup timer on \(installer.shell.name)"]
    }
}
