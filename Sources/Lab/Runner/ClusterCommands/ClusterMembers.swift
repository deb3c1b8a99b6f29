import Launchers
import Basics
package import Faults
package import Supervision

/// Members as commands name them: by name or by role, in the words that faults use.
extension ControlClient {
    /// The members that are meant by who does something to members that run; roles are resolved now.
    ///
    /// - Throws: `FaultSyntaxError` for a word that names nobody, and what the supervisor refuses.
    package func members(meantBy words: [String]) async throws -> [String] {
        let targets = try [Target](parsing: words)
        // Whether such a member exists is known to whoever acts on it.
        if let names = targets.names { return names }
        guard case .members(let members) = try await self.send(.resolve(targets: targets)) else {
            throw ControlError("the supervisor at \(self.path) did not return a member list")
        }
        return members
    }
}

extension ClusterDirectory {
    /// The members that are meant by who reads what they left: a cluster that is down has names, and
    /// nobody who plays a role.
    ///
    /// - Throws: As `ControlClient.members(meantBy:)`, and for a role in a cluster that is not up.
    package func members(meantBy words: [String]) async throws -> [String] {
        if let names = try [Target](parsing: words).names { return names }
        return try await self.runningClient().members(meantBy: words)
    }
}

extension ClusterStatus {
    /// The members that are meant by who brings back those that are down, or paused.
    ///
    /// They play no role any more, but all of them may be meant.
    package func members(meantBy words: [String], whoAre state: Absence) throws -> [String] {
        let targets = try [Target](parsing: words)
        if targets == [.all] {
            return self.processes.filter(state.fits).map(\.member)
        }
        if let names = targets.names { return names }
        throw ControlError(
            "cannot resolve \(words.joined(separator: " ")): roles match running members only. Give"
                + " member names or @all.",
            exitCode: 64
        )
    }

    package enum Absence: String {
        case down
        case paused

        fileprivate func fits(_ process: MemberSnapshot) -> Bool {
            switch self {
            case .down: !process.state.hasProcess
            case .paused: process.state == .paused
            }
        }
    }

    /// Who runs, as the processes say, and hears whom, as the faults in force do.
    package var reachability: Reachability {
        var cluster = Reachability(
            members: self.members.filter { $0.isLearner != true }.map(\.process.member),
            under: self.activeFaults,
            at: self.time
        )
        // Who was killed may have been started by hand since.
        let processes = self.processes
        cluster.down = Set(processes.filter(Absence.down.fits).map(\.member))
        cluster.frozen = Set(processes.filter(Absence.paused.fits).map(\.member))
        return cluster
    }
}

extension [Target] {
    /// The names, each once; nil when a role is among them.
    fileprivate var names: [String]? {
        var names: [String] = []
        for target in self {
            guard case .member(let name) = target else { return nil }
            if !names.contains(name) { names.append(name) }
        }
        return names
    }
}
