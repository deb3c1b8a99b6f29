import Glibc
import LabPlatform
package import Platform

extension ProcessLauncher: Host {
    package func invocation(of member: String) throws -> UnitInvocation? {
        try self.managed(member).child.map { UnitInvocation(local: $0.identity) }
    }

    package nonisolated func condition(of invocation: UnitInvocation) -> UnitInvocation.Condition {
        invocation.localCondition
    }

    package func absence(of member: String) throws -> String? {
        let state = try self.managed(member).state
        return state == .stopped || state == .failed ? state.rawValue : nil
    }

    package func logLines(of member: String, last count: Int) throws -> [String] {
        try MemberLog.lastLines(count, of: self.logPath(of: member)).map { String($0) }
    }

    package nonisolated func exists(_ path: String) -> Bool { Files.exists(path) }

    @concurrent
    package nonisolated func remove(_ path: String) async throws { try Files.remove(path) }

    package nonisolated func move(_ path: String, to destination: String) throws {
        guard rename(path, destination) == 0 else { throw PlatformError("renaming", path) }
        try Files.syncDirectory(Files.parent(of: destination))
    }

    package func run(_ program: String, _ arguments: [String]) async throws -> String {
        let stem = "\(self.notifyDirectory)/\(MonotonicClock.now())"
        let paths = ["\(stem).out", "\(stem).err"]
        defer { for path in paths { try? Files.remove(path) } }
        let descriptors = try paths.map(Files.openForAppending)
        defer { for descriptor in descriptors { close(descriptor) } }
        // The caller's ETCDCTL_ and ETCD_ variables must not change what the arguments mean.
        var plan = ProcessPlan(program, arguments, environment: [:])
        plan.standardOutput = .descriptor(descriptors[0])
        plan.standardError = .descriptor(descriptors[1])
        let exit = try await ChildProcess.start(plan).wait()
        guard exit != .exited(0) else { return try Files.readText(paths[0]) }
        let message = try MemberLog.lastLines(1, of: paths[1]).last.map { String($0) }
        throw ClustersError("running \(program)", message ?? "it ended with \(exit)")
    }

    /// Kills the members that outlived their launcher, and returns their names.
    package static func killSurvivors(among processes: [String: ProcessIdentity]) -> [String] {
        let survivors = processes.filter(\.value.isAlive)
        for process in survivors.values { ProcessTable.killGroup(of: process) }
        return survivors.keys.sorted()
    }
}
