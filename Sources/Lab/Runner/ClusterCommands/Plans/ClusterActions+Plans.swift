import ClusterModel
import Clusters
import Faults
import Launchers
import Planning
import Supervision

/// The dry runs of the commands on members. They ask no question and take no lock.
extension ClusterActions {
    package func planStart(_ targets: [String]) async throws -> ChangePlan {
        try await self.planning { client, control in
            let names = try await client.status().members(
                meantBy: targets,
                whoAre: .down,
                in: control.units.cluster
            )
            return try await control.plan([.start(names)])
        }
    }

    package func planStop(_ targets: [String]) async throws -> ChangePlan {
        try await self.planning { client, control in
            let names = try await client.processes(meantBy: targets, in: control.units.cluster)
            return try await control.planWithConsent(.stop(names, hasConsent: false))
        }
    }

    package func planRestart(_ targets: [String], isForced: Bool) async throws -> ChangePlan {
        try await self.planning { client, control in
            let cluster = control.units.cluster
            let names = try await client.processes(meantBy: targets, in: cluster)
            let goal = try await self.goal(toRestart: names, in: cluster, isForced: isForced)
            return try await control.planWithConsent(goal)
        }
    }

    package func plan(_ request: FaultRequest) async throws -> ChangePlan {
        let fault = request.fault
        if let survivor = fault.survivor, self.directory.isInstalled {
            return try await self.planning { _, control in
                let source = try Rebuild.source(survivor, in: control.units)
                let goal = ClusterGoal.restore(source, isForced: fault.isForced)
                return try await control.readingLogs(for: goal).plan([goal])
            }
        }
        let (steps, members) = try await self.directory.withReadOnlySession(request.plan(of:))
        guard !steps.isEmpty else {
            let names = members.isEmpty ? "" : ", on \(members.joined(separator: ", "))"
            return ChangePlan(of: self.directory.name, ["run \(request.typed)\(names)"])
        }
        let verb = fault.has(.changesVersion) ? fault.kind.rawValue : "restart"
        return ChangePlan(of: self.directory.name, steps.map { $0.phrase(restartingAs: verb) })
    }

    private func planning(
        _ body: (ControlClient, ProcessControl) async throws -> ChangePlan
    ) async throws -> ChangePlan {
        try await self.directory.withReadOnlySession { client in
            let units = try await UnitStatus(of: self.directory)
            return try await body(client, ProcessControl(directory: self.directory, units: units))
        }
    }
}

extension ProcessControl {
    /// The plan of a goal with consent, which says if that is needed.
    fileprivate func planWithConsent(_ goal: ClusterGoal) async throws -> ChangePlan {
        let careful = try await self.plan([goal])
        guard let need = careful.refusal as? ConsentNeeded else { return careful }
        var plan = try await self.plan(need.goals)
        plan.steps = plan.steps.map { "\($0), which leaves no quorum" }
        return plan
    }
}
