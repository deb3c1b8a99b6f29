package import LabPlatform
import Platform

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

    /// The pid on the member's host.
    let pid: Int32
    /// The process and its descendants, if it is a child of the lab.
    private let tree: ProcessTree?
    /// The member and the start time on its host, if systemd started the process.
    private(set) var member: String?
    private(set) var start: Int64?

    /// The invocation that a child of the lab represents.
    package init(local tree: ProcessTree) {
        self.pid = tree.root.pid
        self.tree = tree
    }

    init(member: String, pid: Int32, start: Int64) {
        self.pid = pid
        self.tree = nil
        self.member = member
        self.start = start
    }

    package var description: String { "process \(self.pid)" }

    /// The condition according to this machine's process table.
    package var localCondition: Condition {
        guard let tree = self.tree, tree.root.isAlive else { return .ended }
        return tree.isFrozen ? .frozen : .running
    }

    /// Its live processes on this machine.
    package var localProcesses: [Int32] { self.tree?.processes.map(\.pid) ?? [] }
}
