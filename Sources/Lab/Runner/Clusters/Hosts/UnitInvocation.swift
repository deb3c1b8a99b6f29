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

    /// The pid on the member's host.
    let pid: Int32
    /// The process, if it is a child of the lab.
    private let process: ProcessIdentity?
    /// The member and the start time on its host, if systemd started the process.
    private(set) var member: String?
    private(set) var start: Int64?
    /// Whether it stands for the whole process group, as of a shell script.
    private var isGroup = false

    /// The invocation that a child of the lab represents.
    package init(local process: ProcessIdentity, isGroup: Bool = false) {
        self.isGroup = isGroup
        self.pid = process.pid
        self.process = process
    }

    init(member: String, pid: Int32, start: Int64) {
        self.pid = pid
        self.process = nil
        self.member = member
        self.start = start
    }

    package var description: String { "process \(self.pid)" }

    /// The condition according to this machine's process table.
    package var localCondition: Condition {
        guard self.process?.isAlive == true else { return .ended }
        guard self.isGroup else { return ProcessTable.isFrozen(self.pid) ? .frozen : .running }
        // A parent in vfork waits for its stopped child without being stopped itself.
        let states = self.localGroup.compactMap(ProcessTable.state(of:))
        return states.contains(where: \.isStopped)
            && states.allSatisfy { $0.isStopped || $0.state == "D" } ? .frozen : .running
    }

    /// The live processes of its group on this machine.
    package var localGroup: [Int32] {
        ProcessTable.all().filter { $0.group == self.pid && !$0.isZombie }.map(\.pid)
    }
}
