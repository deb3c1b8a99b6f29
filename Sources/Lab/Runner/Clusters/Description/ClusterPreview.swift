import Basics
package import ClusterModel
import Platform
import YAMLFiles

/// A cluster file resolved for looking at, not for starting.
///
/// Nothing is held or written. Where the cluster has run before, its record supplies the ports, so
/// that what is shown is what `tern up` would use.
package final class ClusterPreview: Sendable {
    package let cluster: ResolvedCluster
    package let notes: [String]
    package let file: String
    /// Whether its units could be copied to a host, and run there without the lab.
    package let isStandalone: Bool

    /// Reads and resolves the file, or takes a cluster by the name under which it was last up.
    ///
    /// `shipped` is the file that the word means when it is neither.
    package init(
        file: String,
        shipped: String? = nil,
        links: LinkMode? = nil,
        launcher: Launcher? = nil,
        needsPrograms: Bool = false
    ) throws {
        if links == nil, launcher == nil, !file.contains("/"), !Files.isFile(file),
            let known = try ResolvedCluster.recorded(
                in: ClusterSpec.defaultStateDirectory(of: file)
            )
        {
            self.cluster = known
            self.notes = ["note: cluster \(file) as it was last started"]
            self.file = file
            self.isStandalone = false
            return
        }
        let file = file.contains("/") || Files.isFile(file) ? file : shipped ?? file
        if !file.contains("/"), !file.contains("."), !Files.exists(file) {
            throw YAMLError([
                YAMLProblem(
                    .none(in: file),
                    "\(file) is neither a file nor a previously started cluster; specify a cluster file"
                )
            ])
        }
        var spec = try ClusterSpec.load(file).launched(by: launcher)
        var options = ResolutionOptions(links: links, needsBinary: needsPrograms)
        let directory = spec.effectiveStateDirectory(options)
        options.previous = try ResolvedCluster.recorded(in: directory)
        if let installed = options.previous, installed.isOrWasInstalled {
            spec = spec.launched(by: spec.launcher ?? installed.launcher)
            options.links = links ?? .direct
        }
        var notes: [String] = []
        if PortPlan.needsReservation(spec, options, links: spec.effectiveLinks(options)) {
            notes.append("note: tern up allocates the unspecified ports at startup")
        }
        self.cluster = try spec.onStoreAtHand(options).resolve(options)
        if let taken = self.cluster.takenPorts() {
            notes.append(
                "note: \(taken), so tern up will fail unless that process belongs to this cluster"
            )
        }
        if self.cluster.version == nil, spec.hasStore, !self.cluster.localMembers.isEmpty {
            notes.append("note: \(self.cluster.binary) was not found; run tern doctor for details")
        }
        for member in self.cluster.members {
            let obstacle = StoragePlan.obstacle(to: member, of: self.cluster)
            notes += obstacle.map { ["note: \($0)"] } ?? []
        }
        self.notes = notes + self.cluster.listeningNotes
        self.isStandalone = self.cluster.links == .direct
        self.file = file
    }

    /// Makes the certificates that units which are `written` need; what there is to say of those and of
    /// users, whom no unit makes.
    package func secureUnits(areWritten: Bool) throws -> [String] {
        var notes: [String] = []
        if self.cluster.tls != nil {
            let secrets = ClusterSecrets(self.cluster)
            if areWritten { try secrets.makeCertificates() }
            notes.append(
                "note: the certificates of tls: auto are in \(secrets.path)"
                    + (areWritten ? "" : " once tern up or --out has generated them")
            )
        }
        if self.cluster.users != nil {
            notes.append(
                "note: users: auto is applied by tern up; a new cluster started from these"
                    + " units alone has no authentication"
            )
        }
        return notes
    }
}
