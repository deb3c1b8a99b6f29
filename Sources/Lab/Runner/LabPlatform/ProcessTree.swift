import Glibc
package import Platform
import Synchronization

/// A child that leads a session, with all its descendants: what a control group would hold.
///
/// A descendant may have a process group or a session of its own, as PostgreSQL's backends do. If it
/// has lost its parent, and this process has adopted it as a subreaper, it is known by its session, by
/// `variable` in its environment, or from an earlier signal.
package final class ProcessTree: Sendable, Hashable {
    /// The variable with which systemd, too, marks the processes of one start of a unit.
    package static let variable = "INVOCATION_ID"
    /// Kernels without CONFIG_PROC_CHILDREN need a search of all processes.
    private static let listsChildren = access("/proc/thread-self/children", R_OK) == 0

    package let root: ProcessIdentity
    private let mark: String?
    private let guardian: Guardian?
    /// The processes that the last signal reached, and the groups that the guardian watches for it.
    private let signalled = Mutex((processes: [ProcessState](), guarded: Set<Int32>()))

    /// `id` is the value of `variable` with which the root was started.
    package init(_ root: ProcessIdentity, id: String? = nil, guardian: Guardian? = nil) {
        self.root = root
        self.mark = id.map { "\(Self.variable)=\($0)" }
        self.guardian = guardian
    }

    /// Its live processes.
    package var processes: [ProcessState] {
        let table = Self.listsChildren ? nil : ProcessTable.all()
        let known = self.signalled.withLock { $0.processes }.compactMap { former in
            ProcessTable.state(of: former.pid).flatMap {
                $0.startTicks == former.startTicks ? $0 : nil
            }
        }
        var pending = known + Self.children(of: getpid(), in: table).filter(self.owns)
        if self.root.isAlive, let root = ProcessTable.state(of: self.root.pid) {
            pending.append(root)
        }
        var found: [Int32: ProcessState] = [:]
        while let process = pending.popLast() {
            guard found.updateValue(process, forKey: process.pid) == nil else { continue }
            pending += Self.children(of: process.pid, in: table)
        }
        return found.values.filter { !$0.isZombie }.sorted { $0.pid < $1.pid }
    }

    /// Whether all threads of all its processes are stopped.
    package var isFrozen: Bool {
        let processes = self.processes
        let others = processes.filter { !ProcessTable.isFrozen($0.pid) && !Self.isAboutToStop($0) }
        // A parent in vfork waits for its stopped child without being stopped itself.
        return others.count < processes.count && others.allSatisfy { $0.state == "D" }
    }

    /// Whether all threads of a process wait for a device, and a stop signal waits for their return.
    private static func isAboutToStop(_ process: ProcessState) -> Bool {
        guard process.state == "D", let threads = try? Files.list("/proc/\(process.pid)/task")
        else { return false }
        return threads.allSatisfy { thread in
            let status = (try? Files.readText("/proc/\(process.pid)/task/\(thread)/status")) ?? ""
            let pending = status.split(separator: "\n")
                .filter { $0.hasPrefix("SigPnd:") || $0.hasPrefix("ShdPnd:") }
                .compactMap { UInt64($0.suffix(8), radix: 16) }
            return status.contains("State:\tD") && pending.contains { $0 & 1 << (SIGSTOP - 1) != 0 }
        }
    }

    /// Sends a signal to each of its process groups.
    ///
    /// No process escapes SIGSTOP or SIGKILL by forking meanwhile.
    package func signal(_ number: Int32) {
        // A killed parent would no longer lead to the children that it has just forked.
        if number == SIGKILL { self.signal(SIGSTOP) }
        var reached: Set<Int32> = []
        var processes = self.processes
        var groups = Set(processes.map(\.group)).union([self.root.pid])
        while !groups.isEmpty {
            // A stopped process would outlast the lab for ever.
            if number == SIGSTOP { self.guard(groups) }
            for group in groups.sorted() where group > 1 && group != getpgrp() {
                kill(-group, number)
            }
            guard number == SIGSTOP else { break }
            reached.formUnion(groups)
            processes = self.processes
            groups = Set(processes.map(\.group)).subtracting(reached)
        }
        self.signalled.withLock { signalled in
            signalled.processes = processes
            guard number == SIGCONT || number == SIGKILL else { return }
            for group in signalled.guarded { self.guardian?.forget(group: group) }
            signalled.guarded = []
        }
    }

    /// The owner of the root has the guardian watch its group.
    private func `guard`(_ groups: Set<Int32>) {
        self.signalled.withLock { signalled in
            for group in groups
            where group != self.root.pid && signalled.guarded.insert(group).inserted {
                self.guardian?.watch(group: group)
            }
        }
    }

    private func owns(_ child: ProcessState) -> Bool {
        if getsid(child.pid) == self.root.pid { return true }
        guard let mark = self.mark, child.startTicks >= self.root.startTicks,
            let environment = try? Files.readText("/proc/\(child.pid)/environ")
        else { return false }
        return environment.utf8.split(separator: 0).contains { $0.elementsEqual(mark.utf8) }
    }

    private static func children(of pid: Int32, in table: [ProcessState]?) -> [ProcessState] {
        if let table { return table.filter { $0.parent == pid } }
        return ((try? Files.list("/proc/\(pid)/task")) ?? []).flatMap { thread in
            let text = (try? Files.readText("/proc/\(pid)/task/\(thread)/children")) ?? ""
            return text.split(separator: " ").compactMap { Int32($0).flatMap(ProcessTable.state) }
        }
    }

    package static func == (one: ProcessTree, other: ProcessTree) -> Bool { one.root == other.root }

    package func hash(into hasher: inout Hasher) { hasher.combine(self.root) }
}
