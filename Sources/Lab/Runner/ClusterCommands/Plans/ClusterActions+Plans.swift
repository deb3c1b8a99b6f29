import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Supervision

/// The dry runs of the commands on members. They ask no question and take no lock.
extension ClusterActions {
    package func planStart(_ targets: [String]) async throws -> ChangePlan {
        try await self.planning { client, changes in
            let names = try await client.status().members(
                meantBy: targets,
                whoAre: .down,
                in: changes.units.cluster
            )
            return try await changes.plan([.start(names)])
        }
    }

    package func planStop(_ targets: [String]) async throws -> ChangePlan {
        try await self.planning { client, changes in
            let names = try await client.processes(meantBy: targets, in: changes.units.cluster)
            return try await changes.plan { .stop(names, hasConsent: $0) }
        }
    }

    package func planRestart(_ targets: [String], isForced: Bool) async throws -> ChangePlan {
        try await self.planning { client, changes in
            let cluster = changes.units.cluster
            let names = try await client.processes(meantBy: targets, in: cluster)
            guard self.checksRestart(of: names, in: cluster) else {
                return ChangePlan(of: cluster.name, names.map { "restart \($0)" })
            }
            return try await changes.plan {
                .restart(names, isForced ? .forced : $0 ? .ifUnavoidable : .afterConsent)
            }
        }
    }

    package func plan(_ request: FaultRequest) async throws -> ChangePlan {
        let fault = request.fault
        if let survivor = fault.survivor, self.directory.isInstalled {
            return try await self.planning { _, changes in
                let source = try Rebuild.source(survivor, in: changes.units)
                return try await changes.plan([.restore(source, isForced: fault.isForced)])
            }
        }
        let (steps, members) = try await self.directory.looking(request.plan(of:))
        guard !steps.isEmpty else {
            let names = members.isEmpty ? "" : ", on \(members.joined(separator: ", "))"
            return ChangePlan(of: self.directory.name, ["run \(request.typed)\(names)"])
        }
        let verb = fault.has(.changesVersion) ? fault.kind.rawValue : "restart"
        return ChangePlan(of: self.directory.name, steps.map { $0.phrase(restartingAs: verb) })
    }

    private func planning(
        _ body: (ControlClient, MemberChanges) async throws -> ChangePlan
    ) async throws -> ChangePlan {
        try await self.directory.looking { client in
            let units = try await UnitStatus(of: self.directory)
            return try await body(client, MemberChanges(directory: self.directory, units: units))
        }
    }
}

extension MemberChanges {
    /// The plan of a goal with consent, which says if that is needed.
    fileprivate func plan(_ goal: (_ hasConsent: Bool) -> ClusterGoal) async throws -> ChangePlan {
        let careful = try await self.plan([goal(false)])
        guard careful.refusal is ConsentNeeded else { return careful }
        var plan = try await self.plan([goal(true)])
        plan.steps = plan.steps.map { "\($0), which leaves no quorum" }
        return plan
    }
}
