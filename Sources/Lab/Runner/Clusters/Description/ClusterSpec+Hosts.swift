import YAMLFiles
import Basics
package import ClusterModel

/// The launcher of a cluster file, and the settings that depend on it.
extension ClusterSpec {
    /// Whether any member is run by a unit that the lab did not render.
    package var hasForeignUnits: Bool { self.members.contains { $0.unit != nil } }

    /// The same cluster under a launcher that the command line names.
    package func launched(by launcher: Launcher?) -> ClusterSpec {
        guard let launcher, launcher != self.launcher else { return self }
        var other = self
        other.launcher = launcher
        other.positions["launcher"] = .none(in: self.file)
        return other
    }

    /// Whether systemd runs the members: on request, or because the lab itself cannot run any of them.
    package func usesSystemd(_ options: ResolutionOptions = ResolutionOptions()) -> Bool {
        self.launcher.map { $0 != .process }
            ?? (self.hasForeignUnits || !self.members.contains { self.isLocal($0, options) })
    }

    func place(_ cluster: inout ResolvedCluster, _ options: ResolutionOptions) {
        guard self.usesSystemd(options) else { return }
        cluster.launcher = self.launcher ?? .systemd
        cluster.copiesBinary = self.copiesBinary ? true : nil
        cluster.isInstalled = self.hasForeignUnits ? true : nil
        guard let runID = options.runID, !self.hasForeignUnits else { return }
        cluster.runID = runID
        for (index, member) in cluster.members.enumerated() where !member.isLocal {
            cluster.members[index].dataDirectory = cluster.dataDirectory(
                ofNew: member.name,
                isLocal: false
            )
        }
    }

    func launcherProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        if cluster.launcher == .systemdUser {
            if let remote = cluster.members.first(where: { !$0.isLocal }) {
                let message =
                    "\(remote.name) runs on \(remote.host), but systemd-user runs members on this machine only; use systemd"
                return [self.problem("launcher", message)]
            }
            if cluster.systemd.user != nil || cluster.systemd.group != nil {
                return [
                    self.problem(
                        "systemd",
                        "a user manager cannot change the account; remove user and group"
                    )
                ]
            }
        }
        guard self.hasForeignUnits else { return [] }
        if let index = self.members.firstIndex(where: { $0.unit == nil }) {
            return [self.problem("members.\(index)", "set unit for all members or for none")]
        }
        let conflicts = [
            ("launcher", !cluster.usesSystemd), ("links", cluster.links == .proxy),
            ("tls", self.tls != nil), ("users", self.users != nil),
            ("copyBinary", self.copiesBinary),
        ]
        return conflicts.filter(\.1).map { key, _ in
            self.problem(
                key,
                "this \(key) setting needs rendered units; remove it, or the members' unit keys"
            )
        }
    }
}
