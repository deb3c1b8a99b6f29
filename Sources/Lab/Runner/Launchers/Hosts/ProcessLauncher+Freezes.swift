import LabPlatform
import Platform

extension ProcessLauncher {
    /// Reports a process as paused while a signal from outside the lab has stopped it, until it exits.
    func watchForFreezes(_ name: String, _ child: ChildProcess) async {
        var isReported = false
        while (try? await Task.sleep(for: .milliseconds(50))) != nil,
            let managed = self.members[name], managed.child === child, child.exitStatus == nil
        {
            guard managed.pausedChild !== child, managed.suspensions == 0 else { continue }
            // A tracer's stop has the state t.
            let isStopped = ProcessTable.state(of: child.pid)?.state == "T"
            if isStopped, [.starting, .running].contains(managed.state) {
                self.members[name]?.stateBeforePause = managed.state
                self.members[name]?.state = .paused
                var event = MemberEvent(.paused, member: name, pid: child.pid, detail: nil)
                event.isExternal = true
                self.send(event)
            } else if !isStopped, isReported, managed.state == .paused {
                self.members[name]?.state = managed.stateBeforePause
                self.tell(.running, name)
            }
            isReported = isStopped
        }
    }
}
