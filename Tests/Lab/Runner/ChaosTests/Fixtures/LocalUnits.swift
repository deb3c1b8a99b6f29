import Launchers
import Clusters
import LabPlatform
import Platform

/// Units whose processes a test starts itself, and knows by pid.
protocol LocalUnits: UnitControl {
    func pid(of member: String) async throws -> Int32?
}

extension LocalUnits {
    func invocation(of member: String) async throws -> UnitInvocation? {
        try await self.pid(of: member).map(UnitInvocation.init(pid:))
    }

    func condition(of invocation: UnitInvocation) -> UnitInvocation.Condition {
        invocation.localCondition
    }
}

extension UnitInvocation {
    init(pid: Int32) {
        self.init(local: ProcessTree(ProcessIdentity(pid: pid)))
    }
}
