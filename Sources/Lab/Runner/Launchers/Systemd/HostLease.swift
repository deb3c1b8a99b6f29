import Clusters
package import ClusterModel
import Glibc
import Platform

/// The deadline of all faults on one host, enforced there by a transient unit.
///
/// The supervisor renews the lease every second. When renewals end or stay away for `seconds`, the unit
/// deletes the lab's nftables tables and resumes the members that faults keep frozen or down. A run's
/// temporary cluster is removed instead.
package final class HostLease: Sendable {
    static let seconds = 10

    private let shell: HostShell
    private let unit: String
    private let directory: String
    private let token: String

    /// A lease that is not taken yet.
    ///
    /// `token` tells it from those of other supervisors.
    init(on shell: HostShell, of cluster: ResolvedCluster, token: String) {
        self.shell = shell
        self.token = token
        self.unit = "\(Self.prefix(of: cluster))\(token).service"
        self.directory = ShellWord.quoted("\(shell.runtimeDirectory)/tern-lease-\(token)")
    }

    private static func prefix(of cluster: ResolvedCluster) -> String {
        "tern-lease-\(cluster.instanceName)_"
    }

    /// The script that ends all leases on a cluster, including those of killed supervisors.
    static func endAll(of cluster: ResolvedCluster) -> String {
        "systemctl $manager stop '\(Self.prefix(of: cluster))*'"
    }

    /// The command that lists the active leases on a cluster.
    package static func listAll(of cluster: ResolvedCluster) -> String {
        "systemctl $manager list-units --plain --no-legend --state=active '\(Self.prefix(of: cluster))*'"
    }

    /// Starts the unit and renews the lease.
    ///
    /// The task ends when the lease does.
    ///
    /// `cleanup` is the script that follows the healing.
    func take(cleanup: String) async throws -> Task<Void, Never> {
        let script = ShellWord.quoted(self.shell.preamble + self.script(cleanup: cleanup))
        try await self.shell.run(
            """
            systemctl $manager stop \(self.unit) 2>/dev/null || true
            mkdir -p \(self.directory)/frozen \(self.directory)/down
            printf '%s\\n' \(script) >\(self.directory)/script
            systemd-run $manager --quiet --collect --unit \(self.unit) -p KillMode=mixed \\
                --description 'deadline of the faults of tern' /bin/sh \(self.directory)/script
            """,
            for: "starting \(self.unit)"
        )
        let pipe = try Pipe.open()
        defer { close(pipe.read) }
        var plan = self.shell.plan(
            "while read -r _; do : >\(self.directory)/renewed; done; : >\(self.directory)/ended"
        )
        plan.standardInput = .descriptor(pipe.read)
        // It must outlive the supervisor for a moment, to report the end of its input.
        plan.diesWithParent = false
        let session = try await ChildProcess.start(plan)
        return Task {
            defer { close(pipe.write) }
            while session.exitStatus == nil, write(pipe.write, "\n", 1) == 1 {
                guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
            }
        }
    }

    /// Ends the lease, and returns when the host has cleaned up.
    func release() async throws {
        try await self.shell.run(
            "systemctl $manager stop \(self.unit)",
            for: "stopping \(self.unit)",
            within: HostShell.longLimit
        )
    }

    /// Notes that a fault freezes a unit, or keeps it down.
    func note(_ unit: String, isDown: Bool) async throws {
        let file = "\(self.directory)/\(isDown ? "down" : "frozen")/\(ShellWord.quoted(unit))"
        try await self.shell.run(": >\(file)", for: "setting a deadline for \(unit)")
    }

    /// Notes that a unit runs again.
    package func clear(_ unit: String) async throws {
        let files = ["down", "frozen"].map { "\(self.directory)/\($0)/\(ShellWord.quoted(unit))" }
        try await self.shell.run(
            "rm -f \(files.joined(separator: " "))",
            for: "clearing a deadline"
        )
    }

    private func script(cleanup: String) -> String {
        """
        cd \(self.directory) || exit
        finish() {
            trap '' TERM
            nft list tables 2>/dev/null | grep ' \(PacketFilter.prefix(self.token))' |
                while read -r _ family table; do nft delete table "$family" "$table"; done
            ls frozen | while read -r unit; do
                systemctl $manager thaw "$unit"
                systemctl $manager kill --signal=CONT "$unit"
            done
            ls down | while read -r unit; do
                systemctl $manager reset-failed "$unit"
                systemctl $manager start --no-block "$unit"
            done
            rm -rf \(self.directory)
            cd /
        \(cleanup)
            exit 0
        }
        trap finish TERM
        missed=0
        while [ $missed -lt \(Self.seconds) ] && [ ! -e ended ]; do
            sleep 1 &
            wait $!
            if rm renewed 2>/dev/null; then missed=0; else missed=$((missed + 1)); fi
        done
        finish
        """
    }
}
