import LabPlatform
import Platform

/// The programs that create and configure network namespaces.
package enum NetworkTools {
    /// The words that run a command in a new network namespace, with the right to configure it.
    package static var unshare: [String] {
        let user = self.isPrivileged ? [] : ["--user", "--map-current-user", "--keep-caps"]
        return [self.program("unshare"), "--net"] + user
    }

    /// The path of a program, also in the directories that only root has on its PATH; its name if it is missing.
    package static func program(_ name: String) -> String {
        Executables.find(name) ?? Executables.find(name, path: "/usr/local/sbin:/usr/sbin:/sbin")
            ?? name
    }

    /// Whether this process has CAP_NET_ADMIN and CAP_SYS_ADMIN.
    ///
    /// It then needs no user namespace, in which root would lose its access to other users' files.
    package static var isPrivileged: Bool {
        Confinement.has(.netAdmin) && Confinement.has(.sysAdmin)
    }
}
