import Basics
package import ClusterModel
import Faults
import Platform
import TLS

/// The command that takes one backup of a cluster, under any launcher.
package struct BackupCommand: Sendable {
    package let program: String
    package let arguments: [String]
    /// The user's own certificates and keys that it reads.
    package let files: [String]

    /// Nil for a cluster without the key `backups`.
    package init?(of cluster: ResolvedCluster) {
        guard let schedule = cluster.backups, let first = cluster.voters.first else { return nil }
        // One command has one set of TLS files.
        let files = cluster.clientFiles(for: first)
        let members = cluster.voters.filter { cluster.clientFiles(for: $0) == files }
        var flags = [
            ServerFlag("keep", "\(schedule.keep)"),
            ServerFlag(
                "endpoints",
                members.map { "\($0.advertiseClientURL)" }.joined(separator: ",")
            ),
        ]
        if let days = schedule.keepDaily { flags.append(ServerFlag("keep-daily", "\(days)")) }
        if let prefixes = schedule.churnPrefixes {
            flags.append(ServerFlag("churn-prefix", prefixes.joined(separator: ",")))
        }
        flags += Self.tlsFlags(for: first, in: cluster)
        if cluster.users != nil {
            flags.append(ServerFlag("user", "root"))
            let path = cluster.pathOnTimersHost(ofSecret: ClusterSecrets(cluster).passwordFile)
            flags.append(ServerFlag("password-file", path))
        }
        flags += [
            ServerFlag("metrics-file", cluster.backupMetricsPath),
            ServerFlag("metrics-job", cluster.unitPrefix),
            ServerFlag("max-age", SpanText.whole(schedule.ageMax)),
        ]
        let recorded = cluster.backupProgram.flatMap { Files.isFile($0) ? $0 : nil }
        let own = cluster.backsUpLocally ? recorded ?? StoreBinary.ternctl : nil
        self.program = own ?? "/usr/bin/ternctl"
        self.arguments = ["snapshot", "rotate", cluster.snapshotDirectory] + flags.map(\.argument)
        self.files = cluster.tls == nil ? (files?.named ?? []).map(\.path) : []
    }

    static func tlsFlags(for member: ResolvedMember, in cluster: ResolvedCluster) -> [ServerFlag] {
        var flags = (cluster.clientFiles(for: member)?.named ?? []).map {
            ServerFlag(
                $0.name,
                cluster.tls == nil ? $0.path : cluster.pathOnTimersHost(ofSecret: $0.path)
            )
        }
        if let settings = cluster.clientSettings(for: member), !settings.verifiesServers {
            flags.append(ServerFlag("insecure-skip-tls-verify", "true"))
        }
        return flags
    }
}

extension ResolvedCluster {
    fileprivate func pathOnTimersHost(ofSecret file: String) -> String {
        self.members.first { !$0.isLocal }.map { self.path(ofSecret: file, for: $0) } ?? file
    }
}

extension StoreBinary {
    /// The path of `ternctl`: beside this program, or else in PATH.
    package static var ternctl: String? {
        let beside = SearchPath.ownDirectory.flatMap { Executables.find("\($0)/ternctl") }
        return (beside ?? Executables.find("ternctl")).map { Self.absolute($0) }
    }
}
