import Clusters
package import ClusterModel
package import Faults
import Glibc
import Launchers
import Platform
package import Supervision
import TerminalText

/// The questions that precede faults on an installed cluster, and the loss of data that others may need.
package struct Consent: Sendable {
    private let isGiven: Bool
    private let asker: String?

    /// With `isGiven`, as for `--yes`, nothing is asked.
    ///
    /// An `asker` names a server, which refuses instead of asking at its terminal.
    package init(isGiven: Bool, asker: String? = nil) {
        self.isGiven = isGiven
        self.asker = asker
    }

    /// Asks before the first fault on an installed cluster, and before every operation that discards its data.
    package func require(for fault: Fault, in directory: ClusterDirectory) throws {
        guard let cluster = try directory.cluster() else { return }
        if cluster.protectsData, fault.has(.discardsData) {
            let risks = Self.risks(of: fault, on: cluster).map { ", \($0)" }.joined()
            try self.require("Run \(fault)\(risks), and move the old data aside", on: cluster)
        } else if cluster.isInstalled == true, !Files.exists(directory.consentPath) {
            try self.require("Allow faults and operations, starting with \(fault)", on: cluster)
            try Files.writeAtomically([], to: directory.consentPath)
        }
    }

    private static func risks(of fault: Fault, on cluster: ResolvedCluster) -> [String] {
        var risks: [String] = []
        if fault.requirements.contains(.backupTimer), fault.isForced,
            BackupHealth.objectionToLatest(of: cluster) != nil
        {
            risks.append(
                "although it lacks most keys of an earlier backup in \(cluster.snapshotDirectory)"
            )
        }
        if case .member(let name)? = fault.survivor {
            let newer = fault.isForced ? ", even if another member has them" : ""
            risks.append("lose the writes that \(name) lacks\(newer)")
        } else if fault.survivor != nil {
            risks.append("lose the writes that the chosen member lacks")
        }
        if fault.has(.startsEpoch), fault.isForced, cluster.usesSystemd {
            risks.append("remove the members whose hosts cannot be reached")
        }
        return risks
    }

    /// Asks before the lab stops units that it did not render.
    package func requireToStop(in directory: ClusterDirectory) throws {
        guard let cluster = try? directory.cluster(), cluster.hasForeignUnits else { return }
        try self.require("Stop units that the lab did not render", on: cluster)
    }

    /// Lists a cluster's hosts and units, and asks whether to perform an action there.
    package func require(_ action: String, on cluster: ResolvedCluster) throws {
        guard !self.isGiven else { return }
        if let asker = self.asker {
            throw ControlError(
                "this needs confirmation on cluster \(cluster.name); start \(asker) with --yes",
                exitCode: 64
            )
        }
        let rows = cluster.members.map { member in
            [member.name, member.remoteHost ?? "this machine", cluster.unitName(of: member)]
                + [member.unit == nil ? cluster.storage(of: member).joined(separator: ", ") : "-"]
        }
        let table = TextTable.render(["MEMBER", "HOST", "UNIT", "DATA"], rows)
        let canAsk = isatty(STDIN_FILENO) == 1
        let question = canAsk ? Screen.errors.prose("\(action)? [y/N]") + " " : ""
        let text = "cluster \(cluster.name):\n\(table)\n\(question)"
        try Files.write(Array(text.utf8), to: STDERR_FILENO, path: "standard error")
        guard canAsk else {
            throw ControlError(
                "cannot ask for confirmation without a terminal; give --yes to \(action.prefix(1).lowercased())\(action.dropFirst())",
                exitCode: 64
            )
        }
        let answer = readLine()?.filter { !$0.isWhitespace }.lowercased()
        guard answer == "y" || answer == "yes" else {
            throw ControlError("cancelled; nothing was changed", exitCode: 130)
        }
    }
}
