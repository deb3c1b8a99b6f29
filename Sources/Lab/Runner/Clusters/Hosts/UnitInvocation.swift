package import Platform

/// One start of a member's unit, as in systemd's invocation ID.
///
/// It is opaque outside its host.
package struct UnitInvocation: Hashable, Sendable, CustomStringConvertible {
    package enum Condition: Sendable {
        case running
        /// All threads are stopped.
        case frozen
        case ended
    }

    let process: ProcessIdentity

    /// The invocation that a process of this machine represents.
    package init(local process: ProcessIdentity) {
        self.process = process
    }

    package var description: String { "process \(self.process.pid)" }

    /// The condition according to this machine's process table.
    package var localCondition: Condition {
        guard self.process.isAlive else { return .ended }
        return ProcessTable.isFrozen(self.process.pid) ? .frozen : .running
    }
}
