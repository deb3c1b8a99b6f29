import Basics
import Chaos
import ClusterModel
import Clusters
import Faults
import Histories
import Launchers

extension ServiceAdmin {
    /// The pause before a failed command is repeated.
    static let commandPause = Duration.milliseconds(450)

    /// Runs a named operation once, because a repetition may not be harmless.
    func operate(_ name: String, on member: ResolvedMember) async -> ProbeResult {
        let key = "operations.\(name)"
        do {
            _ = try await self.run(
                self.maintenance.operations[name],
                key: key,
                for: member,
                on: member
            )
            return .result(member.name, "ran maintenance.\(key), which succeeded")
        } catch {
            return .result(member.name, "did not complete \(name) (\(error))", passed: false)
        }
    }

    /// Repeats a step while it throws `FaultNotReady`, at a pace that suits the start of programs.
    func persist<Value>(_ goal: String, _ step: () async throws -> Value) async throws -> Value {
        await self.admin.roster.show("trying to \(goal)")
        return try await self.admin.retry(goal, within: self.maintenance.timeout) { () -> Value? in
            do { return try await step() } catch let error as FaultNotReady {
                try await Task.sleep(for: Self.commandPause)
                throw error
            }
        }
    }

    /// Runs a command for a member in the namespace of `place`, and throws `FaultNotReady` if it fails.
    @discardableResult
    func run(
        _ key: MaintenanceKey,
        for member: ResolvedMember,
        on place: ResolvedMember
    ) async throws -> String {
        try await self.run(self.maintenance[key], key: key.rawValue, for: member, on: place)
    }

    private func run(
        _ command: [String]?,
        key: String,
        for member: ResolvedMember,
        on place: ResolvedMember
    ) async throws -> String {
        guard let command, let launcher = self.admin.roster.launchers.processes else {
            throw ControlError("the cluster file has no maintenance.\(key)")
        }
        let leader = place.name == member.name ? try await self.leader(avoiding: member) : place
        let values = ["leader": leader.name, "leaderAddress": leader.host]
        do {
            return try await launcher.output(
                of: self.cluster.expanding(command, for: member, adding: values),
                for: member.name,
                on: place.name,
                adding: [
                    EnvironmentVariable("TERN_LEADER", leader.name),
                    EnvironmentVariable("TERN_LEADER_ADDRESS", leader.host),
                ],
                title: "maintenance.\(key)",
                within: self.maintenance.timeout
            )
        } catch let error as ClustersError {
            throw FaultNotReady(String(error.description.prefix(500)).escapingControls)
        }
    }
}
