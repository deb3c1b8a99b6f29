import Platform

/// The container and the capabilities of this process.
package enum Confinement {
    /// The numbers of capabilities(7).
    package enum Capability: UInt64 {
        case netAdmin = 12
        case sysPtrace = 19
        case sysAdmin = 21
    }

    /// Whether Docker, Podman, Kubernetes or another engine has left its mark.
    package static var isContainer: Bool {
        ["/.dockerenv", "/run/.containerenv"].contains(where: Files.exists)
            || ["container", "KUBERNETES_SERVICE_HOST"].contains { Environment.get($0) != nil }
    }

    /// The end of a remedy that changes the kernel, which a container cannot do.
    package static var asRoot: String {
        self.isContainer ? "as root on the container's host" : "as root"
    }

    package static func has(_ capability: Capability) -> Bool {
        let line = (try? Files.readText("/proc/self/status"))?.split(separator: "\n")
            .first { $0.hasPrefix("CapEff:") }
        guard let line, let effective = UInt64(line.suffix(16), radix: 16) else { return false }
        return effective & (1 << capability.rawValue) != 0
    }
}
