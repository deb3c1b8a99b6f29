import Faults
import Histories
import LabEvents

extension LoadRequests {
    /// A member or an apiserver that could have answered the load's requests.
    struct Server {
        /// Its position in the history's members; nil if it got no request.
        var index: Int16?
        /// The times in which it ran and took requests, ascending.
        var running: [Range<Int64>]
    }

    /// Those that got a read or a write, and their peers that had no client.
    var servers: [Server] {
        var firstCalls: [Int16: Int64] = [:]
        for operation in self.sent.reversed() where self.history.operationClass(operation) != .other
        {
            firstCalls[operation.member] = operation.call
        }
        var peers = self.peers(of: firstCalls.keys.map(self.name))
        let asked = firstCalls.sorted { $0.key < $1.key }.map { index, call in
            let start = min(call, peers.removeValue(forKey: self.name(of: index)) ?? .max)
            return Server(
                index: index,
                running: self.runningTimes(of: index).parts(of: start..<Int64.max)
            )
        }
        let others = peers.sorted { $0.key < $1.key }.map { name, start in
            Server(running: self.runningTimes(ofMember: name).parts(of: start..<Int64.max))
        }
        return asked + others
    }

    /// The times in which another member may have taken over from one that held a request, ascending.
    var possibleFailovers: [Range<Int64>] {
        let faults = self.history.faults.filter { !$0.fault.slowsMembers }
        let changes = self.history.events(of: LeaderEvent.self).map { $0.time..<$0.time + 1 }
        return (faults.map { $0.window(until: self.end) } + changes).merged
    }

    /// The servers that take the same requests as these, each with the time at which it joined.
    ///
    /// The canary asks every server that takes requests, so with it there are no others.
    private func peers(of asked: [String]) -> [String: Int64] {
        guard !self.sent.contains(where: \.isCanary) else { return [:] }
        var starts: [String: Int64] = [:]
        if self.timeline.voters.contains(where: { $0.members.contains(where: asked.contains) }) {
            for (time, members) in self.timeline.voters.reversed() {
                for member in members { starts[member] = time }
            }
        }
        let apiservers = RecordedSetup(of: self.history).apiservers
        if apiservers.contains(where: asked.contains) {
            for apiserver in apiservers { starts[apiserver] = 0 }
        }
        return starts
    }
}
