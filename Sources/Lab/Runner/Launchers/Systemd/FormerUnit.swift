package import ClusterModel
import Clusters
import FoundationEssentials
import Platform

/// A member's unit that the lab did not render, and takes the member over from.
package struct FormerUnit: Sendable {
    /// What its host says of its main process.
    package struct Process: Sendable {
        fileprivate var values: [String: String] = [:]

        private func line(_ key: String) -> String {
            String((self.values[key] ?? "").prefix { $0 != "\n" })
        }
        private func words(_ key: String) -> [String] {
            (self.values[key] ?? "").split(separator: "\0", omittingEmptySubsequences: false)
                .dropLast().map(String.init)
        }

        package var arguments: [String] { Array(self.words("command").dropFirst()) }
        /// As `NAME=VALUE`.
        package var environment: [String] { self.words("environment") }
        package var program: String { self.line("program") }
        /// The output of `--version`.
        package var version: String { self.values["version"] ?? "" }
        /// The flags that its program has for its variables `ETCD_…`.
        package var variableFlags: [String] {
            (self.values["flags"] ?? "").split(separator: "\n").map(String.init)
        }
        package var directory: String { self.line("directory") }
        package var user: String { self.line("user") }
        package var group: String { self.line("group") }
        package var openFilesMax: Int? { Int(self.line("files")) }
        package var unitPath: String { self.line("unit") }
        /// The paths of the unit's drop-ins, with spaces between them.
        package var dropIns: String { self.line("dropIns") }
        /// The services that systemd stops together with the unit.
        package var dependents: [String] {
            (self.values["dependents"] ?? "").split(whereSeparator: \.isWhitespace)
                .filter { $0.hasSuffix(".service") }.map(String.init)
        }
    }

    package let name: String
    package let shell: HostShell

    package init(of member: ResolvedMember, on shell: HostShell) {
        self.name = member.unit ?? ""
        self.shell = shell
    }

    /// The drop-in that keeps it from starting.
    package var blockPath: String {
        "\(self.shell.unitDirectory(isPersistent: true))/\(self.name).d/tern-taken-over.conf"
    }

    /// Reads its process, and changes nothing.
    package func process() async throws -> Process {
        let script = """
            show() { systemctl $manager show --value -p "$1" \(ShellWord.quoted(self.name)); }
            word() { echo "$1 $(base64 -w 0)"; }
            process=/proc/$(show MainPID)
            [ -e "$process/exe" ] || { echo 'it does not run; start it first' >&2; exit 1; }
            program=$(tr '\\0' '\\n' <"$process/cmdline" | head -n 1)
            case $program in /*) ;; *) program=$(readlink "$process/exe") ;; esac
            [ "$program" -ef "$process/exe" ] ||
                { echo "$program was replaced since its start; restart it first" >&2; exit 1; }
            echo "$program" | word program
            word command <"$process/cmdline"
            word environment <"$process/environ"
            "$program" --version 2>&1 </dev/null | word version
            # The help omits some flags. An empty value is either invalid or harmless beside --version.
            tr '\\0' '\\n' <"$process/environ" | sed -n 's/^ETCD_\\([A-Z0-9_]*\\)=.*/\\1/p' | tr A-Z_ a-z- |
                while read -r flag; do
                    "$program" --version "--$flag=" 2>&1 </dev/null | grep -q 'provided but not defined' || echo "$flag"
                done | word flags
            readlink "$process/cwd" | word directory
            getent passwd "$(awk '/^Uid:/ { print $3 }' "$process/status")" | cut -d: -f1 | word user
            getent group "$(awk '/^Gid:/ { print $3 }' "$process/status")" | cut -d: -f1 | word group
            awk '/^Max open files/ { print $5 }' "$process/limits" | word files
            show FragmentPath | word unit
            show DropInPaths | word dropIns
            show RequiredBy,BoundBy,ConsistsOf | word dependents
            """
        var process = Process()
        for line in try await self.shell.run(script, for: "reading \(self.name)").split(
            separator: "\n"
        ) {
            let parts = line.split(separator: " ").map(String.init)
            guard parts.count == 2, let value = Data(base64Encoded: parts[1]) else { continue }
            process.values[parts[0]] = String(decoding: value, as: UTF8.self)
        }
        return process
    }

    /// Whether its process has a file open that the host has in a directory.
    ///
    /// A unit can give its process other files under the same path, for example with `BindPaths=`.
    package func usesFiles(in directory: String) async throws -> Bool {
        let script = """
            process=/proc/$(systemctl $manager show --value -p MainPID \(ShellWord.quoted(self.name)))
            open=$(stat -L -c %d:%i "$process"/fd/* 2>/dev/null || true)
            find \(ShellWord.quoted("\(directory)/")) -type f -exec stat -c %d:%i {} + 2>/dev/null |
                grep -F -x -e "$open" || true
            """
        return try await !self.shell.run(script, for: "reading \(self.name)").isEmpty
    }

    /// Keeps it from starting, also at boot, and leaves a process that it has.
    package func block() async throws {
        let text = """
            # Tern's units run this member now. See tern units uninstall --hand-back.
            [Unit]
            AssertPathExists=!\(UnitText.line(self.blockPath))
            """
        let script = """
            (umask 022; mkdir -p \(ShellWord.quoted(Files.parent(of: self.blockPath)))
            printf '%s\\n' \(ShellWord.quoted(text)) >\(ShellWord.quoted(self.blockPath)))
            sync \(ShellWord.quoted(self.blockPath))
            systemctl $manager daemon-reload
            """
        try await self.shell.run(script, for: "blocking \(self.name)")
    }

    package func unblock() async throws {
        let script = """
            rm -f \(ShellWord.quoted(self.blockPath))
            rmdir \(ShellWord.quoted(Files.parent(of: self.blockPath))) 2>/dev/null || true
            systemctl $manager daemon-reload
            """
        try await self.shell.run(script, for: "unblocking \(self.name)")
    }
}
