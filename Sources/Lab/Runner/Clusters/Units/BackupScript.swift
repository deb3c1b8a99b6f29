package import ClusterModel

/// The script around the backup command of an installed cluster.
///
/// The command has the members' next settings, but a running member may still have older ones. The script
/// first asks such a member on its own host, at the URL of its process and with the TLS flags that were saved
/// for that process. Neither outlasts the process, so no later server on the old port is asked.
package enum BackupScript {
    /// The end of the name of a file with saved flags, after the invocation ID of the member's unit.
    package static let flagsSuffix = ".backup"

    /// Its arguments are the directory of those files, the manager's option, a list of `UNIT=URL`, and the command.
    private static let lines = [
        #"set -f; started=$1 manager=$2 members=$3; shift 3;"#,
        #"ask() { for word; do shift; case $word in --endpoints=*) continue;;"#,
        #"--cacert=* | --cert=* | --key=* | --insecure-skip-tls-verify=*) [ ! -e "$saved" ] || continue;; esac;"#,
        #"set -- "$@" "$word"; done; [ ! -e "$saved" ] || . "$saved"; "$@" --endpoints="$url"; };"#,
        #"show() { systemctl $manager show --value -p $1 "${member%%=*}"; };"#,
        #"for member in $members; do [ "$(show ActiveState)" = active ] || continue;"#,
        #"saved=$started/$(show InvocationID)\#(Self.flagsSuffix);"#,
        #"url=$(tr "\0" "\n" </proc/$(show MainPID)/cmdline | sed -n "s/,.*//; s/^--advertise-client-urls=//p");"#,
        #"[ -n "$url" ] || continue;"#,
        #"if [ -e "$saved" ] || [ "$url" != "${member#*=}" ]; then ask "$@" && exit; fi; done; exec "$@""#,
    ]

    /// The words of `ExecStart=` that precede the command, a line each.
    package static func unitLines(for cluster: ResolvedCluster) -> [String] {
        let script = Self.lines.map {
            UnitText.line($0.replacing("\\", with: "\\\\").replacing("$", with: "$$"))
        }
        let members = cluster.voters.map { "\(cluster.unitName(of: $0))=\($0.advertiseClientURL)" }
        let manager = cluster.launcher == .systemdUser ? "--user" : "--system"
        return [
            "/bin/sh -c '\(script.joined(separator: " \\\n    "))'",
            "sh %t/\(cluster.startedFilesName) \(manager) \(UnitText.commandWord(members.joined(separator: " ")))",
        ]
    }

    /// The text of a member's file with saved flags; nil unless a change replaces both those and its unit.
    package static func savedFlags(
        of member: ResolvedMember,
        in cluster: ResolvedCluster,
        after previous: ResolvedCluster
    ) -> String? {
        guard let before = previous[member.name] else { return nil }
        let flags = BackupCommand.tlsFlags(for: before, in: previous)
        let keepsSettings =
            before.advertiseClientURL == member.advertiseClientURL
            && before.extraFlags == member.extraFlags && before.environment == member.environment
            && previous.securityFlags(of: before) == cluster.securityFlags(of: member)
        guard !keepsSettings, flags != BackupCommand.tlsFlags(for: member, in: cluster) else {
            return nil
        }
        return #"set -- "$@" "# + ShellWord.line(flags.map(\.argument))
    }
}

extension ResolvedCluster {
    /// The directory, below the manager's runtime directory, with the settings of the members' processes.
    package var startedFilesName: String { "\(self.unitPrefix).started" }
}
