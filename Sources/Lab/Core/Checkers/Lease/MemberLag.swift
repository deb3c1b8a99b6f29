import Histories

/// Decides whether a response that bypassed consensus can have been stale.
///
/// Any member that believes it leads may answer a TTL query. A member that has served a linearizable
/// request has applied everything that was committed before that request's invocation.
struct MemberLag: Sendable {
    /// For each member, the invocation times of its linearizable responses.
    private var members: [RunningMaximum] = []

    init(of history: History) {
        // An existing cluster may have members that the history does not name.
        if history.hasForeignWrites { return }
        var entries: [String: [RunningMaximum.Entry]] = [:]
        for event in history.events where event.name == "leader" {
            if let name = event["member"], !name.isEmpty { entries[name] = [] }
        }
        for name in history.members { entries[name] = [] }
        for (id, operation) in history.operations.enumerated()
        where operation.outcome == .ok && operation.member >= 0 {
            let action = history.leaseCall(of: operation)?.request.action
            guard action == .grant || action == .revoke || operation.isEvidence,
                !operation.isSerializable
            else { continue }
            // A single member has applied everything that it acknowledged.
            let time = entries.count == 1 ? operation.ret &+ 1 : operation.call
            entries[history.members[Int(operation.member)]]?.append(
                .init(time: operation.ret, value: time, operation: id)
            )
        }
        self.members = entries.values.map(RunningMaximum.init)
    }

    /// Whether all members had applied the changes acknowledged by `time` before `call`.
    func isApplied(_ time: Int64, before call: Int64) -> Bool {
        !self.members.isEmpty
            && self.members.allSatisfy { $0.highest(before: call)?.value ?? .min > time }
    }
}
