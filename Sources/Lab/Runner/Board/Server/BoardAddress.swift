import LabPlatform

/// The interfaces and the port on which a board listens.
package struct BoardAddress: Sendable {
    /// Zero for any free one.
    let port: UInt16
    /// A container's published port does not lead to its loopback interface.
    let hasAllInterfaces: Bool

    package init(port: UInt16?, hasAllInterfaces: Bool) {
        self.port = port ?? 0
        self.hasAllInterfaces = hasAllInterfaces
    }

    var host: String { self.hasAllInterfaces ? "0.0.0.0" : "127.0.0.1" }

    /// A note on the board's reach; `flag` is the command's name for `hasAllInterfaces`.
    package func note(flag: String) -> String? {
        if self.hasAllInterfaces {
            return "note: the board has no encryption; publish its port only on 127.0.0.1"
        }
        guard Confinement.isContainer, self.port != 0 else { return nil }
        return "note: to publish the port of this container, add \(flag)"
    }
}
