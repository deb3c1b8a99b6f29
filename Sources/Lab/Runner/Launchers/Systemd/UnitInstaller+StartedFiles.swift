package import ClusterModel
import Clusters

/// The copies of the files with which the members' processes have started.
///
/// After a reload, systemd no longer knows those settings.
extension UnitInstaller {
    /// The copy of a unit is named by its invocation ID.
    var startedFilesDirectory: String {
        "\(self.shell.runtimeDirectory)/\(self.cluster.startedFilesName)"
    }

    func saveStartedFiles() async throws {
        let directory = ShellWord.quoted(self.startedFilesDirectory)
        let function = """
            save() {
                id=$(systemctl $manager show --value -p InvocationID "$1")
                [ -n "$id" ] && [ -f "$2" ] && [ ! -e \(directory)/"$id" ] || return 0
                install -d -m 700 \(directory)
                [ ! -f "$3" ] || cp -p "$3" \(directory)/"$id".env
                cp "$2" \(directory)/"$id"
            }
            """
        let calls = self.members.map(self.cluster.unitName(of:)).map {
            ShellWord.line(["save", $0, self.path(of: $0), self.variablesPath(of: $0)])
        }
        try await self.shell.run(
            ([function] + calls).joined(separator: "\n"),
            for: "saving the running units"
        )
    }

    /// Lets the backups reach the running members with the TLS flags from before a change.
    package func saveBackupFlags(of previous: ResolvedCluster) async throws {
        let calls = self.members.compactMap { member in
            BackupScript.savedFlags(of: member, in: self.cluster, after: previous).map {
                ShellWord.line(["save", self.cluster.unitName(of: member), $0])
            }
        }
        guard self.cluster.keepsRecord, !calls.isEmpty else { return }
        let directory = ShellWord.quoted(self.startedFilesDirectory)
        let function = """
            save() {
                id=$(systemctl $manager show --value -p InvocationID "$1")
                file=\(directory)/$id\(BackupScript.flagsSuffix)
                [ -n "$id" ] && [ ! -e "$file" ] || return 0
                install -d -m 700 \(directory)
                printf '%s\\n' "$2" >"$file.new"
                mv "$file.new" "$file"
            }
            """
        try await self.shell.run(
            ([function] + calls).joined(separator: "\n"),
            for: "saving the flags of the backups"
        )
    }

    /// Gives a unit the files of an earlier invocation again.
    func revert(_ unit: String, to invocation: String) async throws {
        let script = """
            saved=\(ShellWord.quoted("\(self.startedFilesDirectory)/\(invocation)"))
            put() { cp -p "$1" "$2.new"; sync "$2.new"; mv -f "$2.new" "$2"; }
            [ ! -f "$saved.env" ] || put "$saved.env" \(ShellWord.quoted(self.variablesPath(of: unit)))
            put "$saved" \(ShellWord.quoted(self.path(of: unit)))
            systemctl $manager daemon-reload
            """
        try await self.shell.run(script, for: "reverting \(unit)")
    }
}
