import Basics
package import ClusterModel
import Clusters
import Launchers
import Platform
import Supervision

/// What the user declares with `tern units install`, besides the file.
package struct InstallationOptions: Sendable {
    package var consent = Consent(isGiven: false)
    /// Whether the members' own units are to be replaced with the lab's.
    package var takesOver = false
    package var addsAuthority = false
    /// Whether the members may get certificates of this machine's newest CA.
    package var clientsTrustNewAuthority = false

    package init() {}

    /// Throws if an installation would silently replace the CA of a cluster that has one.
    func checkAuthorityIsKnown(of cluster: ResolvedCluster) throws {
        let path = ClusterSecrets(cluster).authority
        guard !Files.exists(path), !(self.addsAuthority && self.clientsTrustNewAuthority) else {
            return
        }
        throw ControlError(
            "neither this machine nor a host has the cluster's CA file; copy it to \(path), or add --new-ca and"
                + " --clients-trust-new-ca, which lock out all clients until they have new certificates",
            exitCode: 64
        )
    }

    /// Throws if a changed file needs a certificate that this machine cannot issue with these options.
    ///
    /// Adding a CA first keeps the cluster up, but installs it as it is on record. That needs hosts which still
    /// fit the record, and restarts the other members, so a moved one must not be down. Otherwise the CA must
    /// come with the file, in the user's `command`.
    package func checkCanCertify(
        _ cluster: ResolvedCluster,
        after previous: ResolvedCluster,
        down: [String],
        command: String,
        hostsFitRecord: () async -> Bool
    ) async throws {
        let secrets = ClusterSecrets(previous)
        let hasAuthority = self.addsAuthority || secrets.newestAuthority != nil
        guard cluster.tls != nil, let obstacle = secrets.obstacleToIssuing,
            !(self.clientsTrustNewAuthority && hasAuthority)
        else { return }
        let moved = cluster.members.first { member in
            let former = previous[member.name]?.advertisePeerURL.host
            return down.contains(member.name) && former != nil
                && former != member.advertisePeerURL.host
        }
        guard let member = moved ?? cluster.members.first(where: ClusterSecrets(cluster).lacksName)
        else { return }
        let need = "\(member.name) needs a certificate for a new name or address"
        if moved == nil, await hostsFitRecord() {
            throw ControlError(
                "\(need), but \(obstacle). When the members use that CA, run this command again",
                exitCode: 64
            )
        }
        throw ControlError(
            "\(need), but the key of the cluster's CA is not on this machine; copy it to \(secrets.path)/etcd, or"
                + " run tern down \(cluster.name) and add --new-ca --clients-trust-new-ca to \(command), after which"
                + " all clients must trust the new CA",
            exitCode: 64
        )
    }

    /// The cluster with the CAs that the options ask for; also issues its certificates.
    func securing(
        _ cluster: ResolvedCluster,
        after previous: ResolvedCluster?
    ) async throws -> ResolvedCluster {
        guard self.addsAuthority || self.clientsTrustNewAuthority else { return cluster }
        guard cluster.tls != nil, let previous, previous.tls != nil else {
            throw ControlError(
                "--new-ca and --clients-trust-new-ca need a cluster that is installed with tls: auto; install it without them first",
                exitCode: 64
            )
        }
        let secured = self.addsAuthority ? try ClusterSecrets(cluster).addingAuthority() : cluster
        guard self.clientsTrustNewAuthority else { return secured }
        let hosts = try await HostComparison.all(of: previous)
        let hasNewAuthority = secured.authorityCount != previous.authorityCount
        let distrusting = hosts.flatMap { hasNewAuthority ? $0.runningMembers : $0.outdatedMembers }
        // Without the old CA's file, the lab could not restart the members one at a time anyway.
        let canRestartFirst =
            Files.exists(ClusterSecrets(previous).authority) && cluster.rebuildsWithout == nil
        if let name = distrusting.first, canRestartFirst {
            let remedy =
                hasNewAuthority
                ? "first install with --new-ca alone"
                : "run tern restart \(name) -c \(cluster.name)"
            throw ControlError(
                "\(name) may not trust the new CA until it has restarted; \(remedy), or stop all members with"
                    + " tern down \(cluster.name)",
                exitCode: 64
            )
        }
        try ClusterSecrets(secured).issueAllCertificates()
        return secured
    }

    /// What `securing` would do, for a dry run.
    var plannedSteps: [String] {
        (self.addsAuthority
            ? ["create a CA, and restart the members one at a time so that they trust it"] : [])
            + (self.clientsTrustNewAuthority ? ["give the members certificates of the new CA"] : [])
    }

    /// The sentences that tell the user what to keep and to do about the CA.
    func notes(on cluster: ResolvedCluster, isFirst: Bool) -> [String] {
        let secrets = ClusterSecrets(cluster)
        if self.addsAuthority, !self.clientsTrustNewAuthority {
            return [
                "note: the members keep their certificates. Give all clients \(secrets.authority) to trust, and"
                    + " then run tern units install \(cluster.name) --clients-trust-new-ca"
            ]
        }
        guard isFirst, cluster.tls != nil, secrets.obstacleToIssuing == nil else { return [] }
        return ["note: \(secrets.path) has the only copy of the CA's key; back it up"]
    }
}
