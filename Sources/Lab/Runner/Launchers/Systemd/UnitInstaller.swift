import Clusters
package import ClusterModel
import Platform

/// Puts a cluster's units, certificates and binaries on one host, and takes them away again.
package final class UnitInstaller: Sendable {
    package let cluster: ResolvedCluster
    package let shell: HostShell
    /// The host's members whose units the lab renders.
    package let members: [ResolvedMember]

    package init(_ cluster: ResolvedCluster, on shell: HostShell) {
        self.cluster = cluster
        self.shell = shell
        self.members = cluster.members.filter { $0.remoteHost == shell.host && $0.unit == nil }
    }

    /// The names of the units on this host.
    package var units: [String] {
        guard !self.cluster.hasForeignUnits else { return [] }
        return (self.hasBackupTimer ? self.backupUnits : [])
            + self.members.map(self.cluster.unitName(of:))
            + [self.cluster.targetName, self.cluster.sliceName]
    }

    /// The units that should exist.
    ///
    /// A former host keeps its target and slice, which start nothing.
    package var wantedUnits: [String] { self.isFormer ? [] : self.units }

    /// The units that the host may still have, and should not.
    package var unwantedUnits: [String] {
        guard !self.cluster.hasForeignUnits else { return [] }
        let possible = self.backupUnits + self.absentMembers.map(self.cluster.unitName(of:))
        return possible.filter { !self.wantedUnits.contains($0) }
    }

    var absentMembers: [ResolvedMember] {
        self.cluster.absentMembers.filter { $0.remoteHost == self.shell.host }
    }

    var isPersistent: Bool { self.cluster.isInstalled ?? false }

    package func path(of unit: String) -> String {
        "\(self.shell.unitDirectory(isPersistent: self.isPersistent))/\(unit)"
    }

    package func variablesPath(of unit: String) -> String {
        "\(self.shell.configurationDirectory)/\(self.cluster.variablesFileName(of: unit))"
    }

    /// A file of this machine that belongs on the host.
    package struct File: Hashable, Sendable {
        var source: String
        var path: String
        var mode: String
        var owner: String?
        /// The content, so that a changed file differs; empty for a program.
        var content: [UInt8] = []
        /// Whether a file that the host has already stays.
        var isKept = false
        /// Whether it gets the owner of the file that it replaces, which a running member may still read.
        var keepsOwner = false
        /// A file that the host no longer needs once it has this one.
        var obsoletePath: String?

        init(program source: String, at path: String) {
            (self.source, self.path, self.mode) = (source, path, "755")
        }

        init(small source: String, at path: String, readOnlyBy owner: String? = nil) throws {
            (self.source, self.path, self.owner) = (source, path, owner)
            self.mode = owner == nil ? "644" : "600"
            self.content = try Files.read(source, bytesMax: Files.smallFileBytesMax)
        }
    }

    /// The members' binaries and secrets, and then the units that `directory` holds.
    package func files(from directory: String, without units: [String] = []) throws -> [File] {
        let copied = self.members.filter { !$0.isLocal && self.cluster.copiesBinary == true }
        return try copied.map(self.program(of:)) + self.secretFiles()
            + self.wantedUnits.filter { !units.contains($0) }.flatMap {
                try self.files(of: $0, from: directory)
            }
    }

    /// A unit's variables, if it has a file for them, and then the unit.
    func files(of unit: String, from directory: String) throws -> [File] {
        var file = try File(small: "\(directory)/\(unit)", at: self.path(of: unit))
        let source = "\(directory)/\(UnitRenderer.Unit.variablesName(of: unit))"
        guard Files.exists(source) else {
            file.obsoletePath = self.cluster.keepsRecord ? self.variablesPath(of: unit) : nil
            return [file]
        }
        var variables = try File(small: source, at: self.variablesPath(of: unit))
        variables.mode = "600"
        return [variables, file]
    }

    private func program(of member: ResolvedMember) -> File {
        let binary = self.cluster.store(of: member).binary
        return File(program: binary, at: self.cluster.executable(of: member))
    }

    /// Copies files to the host; a program that is already there only with `replacesPrograms`.
    ///
    /// The manager must reload afterwards.
    package func install(_ files: [File], replacesPrograms: Bool) async throws {
        if self.cluster.hasLastingUnits { try await self.saveStartedFiles() }
        try await self.createAccount()
        for file in files {
            let isProgram = file.content.isEmpty
            let isKept = isProgram ? !replacesPrograms : file.isKept
            if isKept, try await self.shell.exists(file.path) { continue }
            if isProgram { try await self.copy(program: file) } else { try await self.copy(file) }
        }
    }

    /// Creates the members' user and group for an installed cluster; those that exist stay as they are.
    private func createAccount() async throws {
        let settings = self.cluster.systemd
        guard self.isPersistent, !self.shell.isUser, !self.members.isEmpty else { return }
        // systemd needs no account for a number.
        let lines = [("passwd", "u", settings.user), ("group", "g", settings.group)].compactMap {
            database,
            type,
            name -> String? in
            guard let name, Int(name) == nil else { return nil }
            return ShellWord.line(["getent", database, name]) + " >/dev/null || "
                + ShellWord.line(["systemd-sysusers", "--inline", "\(type) \(name)"])
        }
        guard !lines.isEmpty else { return }
        try await self.shell.run(
            lines.joined(separator: "\n"),
            for: "creating the members' account"
        )
    }

    package func copyProgram(of member: ResolvedMember, isTrial: Bool) async throws {
        var file = self.program(of: member)
        guard isTrial else { return try await self.copy(program: file) }
        file.path += ".trial"
        let result = await Task { [file] in try await self.copy(program: file) }.result
        try await self.shell.remove(file.path)
        try result.get()
    }

    /// Has the manager read the units again, and makes installed ones start at boot.
    package func reload() async throws {
        let enable = "systemctl $manager enable --quiet \(self.cluster.targetName)"
        let script = "systemctl $manager daemon-reload\n\(self.isPersistent ? enable : "")"
        try await self.shell.run(script, for: "loading \(self.cluster.targetName)")
    }

    /// Activates the target without its members, some of which may have to stay down.
    package func startTarget() async throws {
        let target = self.cluster.targetName
        let script = "systemctl $manager start --job-mode=ignore-dependencies \(target)"
        try await self.shell.run(script, for: "starting \(target)")
    }

    /// Stops all units, including a member that is waiting for its restart.
    package func stopUnits() async throws {
        try await self.shell.run(
            self.script(stopping: self.allUnits.filter { $0 != self.cluster.sliceName }),
            for: "stopping the units of \(self.cluster.name)",
            within: HostShell.longLimit
        )
    }

    /// Stops those of the members that this host has.
    package func stopUnits(of names: [String]) async throws {
        let units = self.members.filter { names.contains($0.name) }.map(self.cluster.unitName(of:))
        guard !units.isEmpty else { return }
        try await self.shell.run(
            self.script(stopping: units),
            for: "stopping \(units.joined(separator: ", "))",
            within: HostShell.longLimit
        )
    }

    private var allUnits: [String] {
        self.unwantedUnits.filter { !self.units.contains($0) } + self.units
    }

    /// A unified diff from the installed file to a rendered unit; empty if they differ in comments at most.
    package func diff(ofFile path: String, to text: String) async throws -> String {
        let label = self.shell.host.map { "\($0):\(path)" } ?? path
        let diff = ["diff", "-uN", "-I", "^#", "--label", label, "--label", "rendered", path, "-"]
        let script =
            "printf %s \(ShellWord.quoted(text)) | \(ShellWord.line(diff)) || [ $? = 1 ]"
        return try await self.shell.run(script, for: "comparing \(path)")
    }

    /// A line if a unit has other variables, without their values; otherwise empty.
    package func diffOfVariables(of unit: UnitRenderer.Unit) async throws -> String {
        guard let wanted = unit.variables else { return "" }
        let path = self.variablesPath(of: unit.name)
        let script = "[ ! -e \(ShellWord.quoted(path)) ] || cat \(ShellWord.quoted(path))"
        guard try await self.shell.run(script, for: "comparing \(path)") != wanted else {
            return ""
        }
        return
            "\(self.shell.host.map { "\($0):" } ?? "")\(path) has other variables than the cluster file\n"
    }

    private func copy(_ file: File) async throws {
        let path = file.path
        let (target, fresh) = (ShellWord.quoted(path), ShellWord.quoted("\(path).new"))
        try await self.shell.run(
            """
            (umask 022; mkdir -p \(ShellWord.quoted(Files.parent(of: path))))
            (umask 077; cat >\(fresh))
            [ "$(wc -c <\(fresh))" -eq \(Files.size(file.source) ?? 0) ]
            chmod \(file.mode) \(fresh)
            \(file.owner.map { "chown \(ShellWord.quoted($0)) \(fresh)" } ?? "")
            \(file.keepsOwner ? "[ ! -e \(target) ] || chown --reference=\(target) \(fresh)" : "")
            \(self.isPersistent ? "sync \(fresh)" : "")
            mv -f \(fresh) \(target)
            \(file.obsoletePath.map { ShellWord.line(["rm", "-f", $0]) } ?? "")
            """,
            input: file.source,
            for: "writing \(path)",
            within: HostShell.longLimit
        )
    }

    /// Copies a program unless the host has it, and checks that it runs there.
    private func copy(program file: File) async throws {
        let own = try await LocalFiles().run("sha256sum", [file.source]).drop { $0 == "\\" }.prefix(
            64
        )
        let theirs = try? await self.shell.run("sha256sum", [file.path])
        if theirs?.hasPrefix(own) != true { try await self.copy(file) }
        _ = try await self.shell.run(file.path, ["--version"])
    }

    /// The script that stops some units and deletes their files.
    ///
    /// The empty parent `tern.slice` stays until the next boot.
    func script(removing units: [String]) -> String {
        """
        \(self.script(stopping: units))
        rm -f \(ShellWord.line(units.map(self.path(of:)) + units.map(self.variablesPath(of:))))
        systemctl $manager daemon-reload
        """
    }

    func script(stopping units: [String]) -> String {
        """
        for unit in \(ShellWord.line(units)); do
            # The slice of cluster a contains that of cluster a-b, whose members must keep running.
            [ -z "$(systemctl $manager list-units --no-legend --state=active "${unit%.slice}-*.slice")" ] || continue
            systemctl $manager thaw "$unit" 2>/dev/null || true
            systemctl $manager stop "$unit" 2>/dev/null || true
            systemctl $manager reset-failed "$unit" 2>/dev/null || true
        done
        """
    }

    /// The script that leaves nothing of a run's temporary cluster, whatever members it has by then.
    var temporaryCleanup: String {
        let pattern = "\(self.cluster.unitPrefix)[-.]*"
        let files = self.shell.host == nil ? "" : self.filesRemoval
        return """
            \(self.hasBackupTimer ? self.script(stopping: self.backupUnits) : "")
            systemctl $manager kill --signal=KILL '\(self.cluster.unitPrefix)-*.service'
            systemctl $manager stop '\(pattern)' \(self.cluster.sliceName)
            systemctl $manager reset-failed '\(pattern)'
            rm -f \(ShellWord.quoted(self.shell.unitDirectory(isPersistent: false)))/\(pattern)
            rm -f \(ShellWord.quoted(self.path(of: self.cluster.sliceName)))
            \(files)
            systemctl $manager daemon-reload
            """
    }

    private var filesRemoval: String {
        ShellWord.line(["rm", "-rf", "--", self.cluster.hostDirectory]) + "\n"
            + "rmdir \(Files.parent(of: self.cluster.hostDirectory)) 2>/dev/null || true"
    }

    /// Ends all faults, stops the members, and deletes their units.
    ///
    /// Their data stays.
    package func uninstall() async throws {
        let disable =
            "systemctl $manager disable --quiet \(self.cluster.targetName) 2>/dev/null || true"
        let forget = ShellWord.line([
            "rm", "-rf", "--", self.startedFilesDirectory, self.stopsDirectory,
        ])
        let removal =
            self.units.isEmpty ? [] : [disable, self.script(removing: self.allUnits), forget]
        let script = ([HostLease.endAll(of: self.cluster)] + removal).joined(separator: "\n")
        try await self.shell.run(
            script,
            for: "removing the units of \(self.cluster.name)",
            within: HostShell.longLimit
        )
    }

    package var recordHost: RecordHost { RecordHost(of: self.cluster, on: self.shell) }

    /// Whether the host has no member any more.
    package var isFormer: Bool {
        !self.cluster.members.contains { $0.remoteHost == self.shell.host }
    }

    private var paths: [String] { self.members.flatMap(self.cluster.remotePaths(of:)) }

    /// Throws if a process has a file open in a directory that `deleteFiles` deletes.
    package func checkFilesAreUnused() async throws {
        guard !self.paths.isEmpty else { return }
        let script = """
            for path in \(ShellWord.line(self.paths)); do
                if ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -- " -> $path/"; then
                    echo "a process uses $path; nothing was deleted" >&2
                    exit 1
                fi
            done
            """
        try await self.shell.run(script, for: "deleting the data of \(self.cluster.name)")
    }

    /// Deletes the record, and on another host also the data, certificates and copied binaries.
    ///
    /// - Returns: The old data that operations have moved aside, which stays.
    package func deleteFiles() async throws -> [String] {
        if self.cluster.keepsRecord { try await self.recordHost.remove() }
        guard self.shell.host != nil, !self.cluster.hasForeignUnits else { return [] }
        let storage = Set((self.members + self.absentMembers).flatMap(self.cluster.storage(of:)))
            .sorted()
        let directories = self.members.flatMap(self.cluster.storeDirectories(of:))
        for directory in directories { try await directory.delete(on: self.shell) }
        let script = """
            rm -rf -- \(ShellWord.line(directories.flatMap { DataSwap.stagingPaths(of: $0.path) }))
            # Behind a symbolic link, the backups stay, and the next cluster must not continue their series.
            rm -f \(ShellWord.quoted(self.cluster.backupSeriesPath))
            \(self.filesRemoval)
            for path in \(ShellWord.line(storage)); do ls -d "$path".old-* "$path"/member.old-* 2>/dev/null || true; done
            """
        let goal = "deleting the data of \(self.cluster.name)"
        return try await self.shell.run(script, for: goal, within: HostShell.longLimit)
            .split(separator: "\n").filter { $0.hasPrefix("/") }.map(String.init)
    }
}

extension ResolvedCluster {
    package func installers() throws -> [UnitInstaller] {
        // A host whose members were all removed still has the target and the slice.
        var everyone = self
        everyone.members += self.absentMembers
        return try everyone.hosts().map { UnitInstaller(self, on: $0.shell) }
    }
}
