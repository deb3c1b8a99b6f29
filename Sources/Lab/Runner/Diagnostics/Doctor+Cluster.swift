package import ClusterModel
import Clusters
import LabPlatform
import Launchers

extension Doctor {
    /// Makes the checks of `tern up` for members on this machine, and starts nothing.
    ///
    /// `resolve` throws if one of the cluster's programs is missing.
    package static func examineStart(resolve: () throws -> ResolvedCluster) -> [Finding] {
        let cluster: ResolvedCluster
        do {
            cluster = try resolve()
            try cluster.checkIsLaunchable()
        } catch {
            return [Finding("cluster", .fail, "cannot start here", advice: "\(error)")]
        }
        var findings: [Finding] = []
        if let taken = cluster.takenPorts() {
            let advice = "unless the cluster is already up, stop that process or change the ports"
            findings.append(Finding("cluster", .warn, "\(taken)", advice: advice))
        }
        if cluster.stores.contains(where: { $0.kind.has(.userProgram) }) {
            let advice = "a script may need further programs, so try tern up"
            findings.append(
                Finding("cluster", .warn, "its commands exist, but were not run", advice: advice)
            )
        }
        if cluster.needsHostNames, HostNames.areForbidden {
            let remedy =
                Confinement.isContainer
                ? "start the container with --cap-add SYS_ADMIN, and under AppArmor with --security-opt apparmor=unconfined"
                : "allow mount namespaces and sethostname"
            let advice = "if the system needs names, \(remedy)"
            findings.append(Finding("host names", .warn, HostNames.absence, advice: advice))
        }
        return findings
    }
}
