import Clusters
import Glibc
import LabPlatform
import Platform

/// The change that would let a process create network namespaces, after an attempt has failed.
package enum NamespaceRemedy {
    package static var onThisMachine: String {
        self.text(
            isContainer: Confinement.isContainer,
            isRoot: geteuid() == 0,
            isPrivileged: NetworkTools.isPrivileged
        ) { name in
            let text = try? Files.readText("/proc/sys/" + name.replacing(".", with: "/"))
            return text.flatMap { Int($0.dropLast()) }
        }
    }

    /// `isPrivileged` means that the process needs no user namespace.
    package static func text(
        isContainer: Bool,
        isRoot: Bool,
        isPrivileged: Bool,
        sysctl: (String) -> Int?
    ) -> String {
        var settings = [(name: "user.max_net_namespaces", forbidding: 0, allowing: 1000)]
        // A container shows its host's settings, but its own seccomp profile would still refuse.
        if !isPrivileged, !isContainer {
            settings += [
                ("user.max_user_namespaces", 0, 1000),
                ("kernel.apparmor_restrict_unprivileged_userns", 1, 0),
                ("kernel.unprivileged_userns_clone", 0, 1),
            ]
        }
        if let setting = settings.first(where: { sysctl($0.name) == $0.forbidding }) {
            return "run sysctl \(setting.name)=\(setting.allowing) as root on the host"
        }
        if isPrivileged {
            return "allow namespaces in the container's or service's security profile"
        }
        if isContainer {
            return "start the container with --cap-add SYS_ADMIN --cap-add NET_ADMIN"
                + (isRoot ? "" : ", and without --user")
        }
        return isRoot ? "add the capabilities SYS_ADMIN and NET_ADMIN" : "run as root"
    }
}
