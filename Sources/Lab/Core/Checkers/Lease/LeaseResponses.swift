import Histories

/// Checks the fields of lease responses by rules that also hold for a lagging member.
struct LeaseResponses {
    private let history: History
    /// The grant requests for each ID; 0 stands for a store-chosen ID whose response was lost.
    private var grants: [Int64: [Operation]] = [:]
    /// The first invocation that may have attached each key to each lease.
    private var attachments: [Int64: [Symbol: Int64]] = [:]

    /// A new leader extends every lease by the election timeout, which etcd limits to 50 s.
    private static let extensionMax: Int64 = 50
    /// The remaining TTL that etcd reports while it steps down as leader.
    private static let forever = Int64.max / 1_000_000_000

    init(of history: History) {
        self.history = history
        for operation in history.operations {
            if let call = history.leaseCall(of: operation), call.request.action == .grant {
                let lease = call.request.id == 0 ? call.answer?.id ?? 0 : call.request.id
                self.grants[lease, default: []].append(operation)
            }
            for position in [operation.success, operation.failure].joined()
            where operation.outcome != .fail {
                guard case .put(let key, _, let lease, _) = history.steps[position], lease != 0
                else { continue }
                let first = min(operation.call, self.attachments[lease]?[key] ?? .max)
                self.attachments[lease, default: [:]][key] = first
            }
        }
    }

    var violation: Violation? {
        for (id, operation) in self.history.operations.enumerated() where operation.outcome == .ok {
            guard let problem = self.problem(operation) else { continue }
            return Violation(
                .leaseDiffers,
                "Operation \(id) \(problem).",
                witness: [id],
                in: self.history
            )
        }
        for (id, error) in self.history.rejections
        where error == .leaseExists && !self.history.hasForeignWrites {
            let operation = self.history.operations[id]
            guard let lease = self.history.leaseCall(of: operation)?.request.id,
                let problem = self.ungranted(lease, operation)
            else { continue }
            return Violation(
                .wrongError,
                "Operation \(id) \(problem).",
                witness: [id],
                in: self.history
            )
        }
        return nil
    }

    private func problem(_ operation: Operation) -> String? {
        if let call = self.history.lockCall(of: operation), call.action.acquires,
            self.grants[call.lease] != nil
        {
            return self.ungranted(call.lease, operation)
        }
        guard let call = self.history.leaseCall(of: operation), let answer = call.answer else {
            for case .put(_, _, let lease, _) in self.history.steps[
                Classification.branch(operation)
            ] where lease != 0 && self.grants[lease] != nil {
                if let problem = self.ungranted(lease, operation) { return problem }
            }
            return nil
        }
        let lease = call.request.id
        if lease != 0, answer.id != 0, answer.id != lease {
            return "asked for lease \(lease), but returned lease \(answer.id)"
        }
        switch call.request.action {
        case .grant: return answer.ttl > 0 ? nil : "granted a TTL of \(answer.ttl) s"
        case .revoke: return self.ungranted(lease, operation)
        case .keepAlive:
            return answer.ttl > 0 ? self.wrongTTL(answer.ttl, of: lease, operation) : nil
        case .timeToLive:
            return self.wrongKeys(answer, of: lease, operation)
                ?? self.wrongTTLs(answer, of: lease, operation)
        case .list:
            if Set(answer.leases).count < answer.leases.count { return "listed a lease twice" }
            // The lab grants leases of its own, outside the history.
            return answer.leases.lazy.filter { self.grants[$0] != nil }.compactMap {
                self.ungranted($0, operation)
            }.first
        }
    }

    private func possibleGrants(of lease: Int64, for operation: Operation) -> [Operation] {
        (self.grants[lease] ?? self.grants[0] ?? []).filter {
            $0.outcome != .fail && $0.call <= operation.ret
        }
    }

    private func ungranted(_ lease: Int64, _ operation: Operation) -> String? {
        self.possibleGrants(of: lease, for: operation).isEmpty
            ? "found lease \(lease), which had not been granted" : nil
    }

    private func wrongTTL(_ ttl: Int64, of lease: Int64, _ operation: Operation) -> String? {
        let granted = self.possibleGrants(of: lease, for: operation).map {
            self.history.leaseCall(of: $0)?.answer?.ttl ?? ttl
        }
        guard let last = granted.last else { return self.ungranted(lease, operation) }
        return granted.contains(ttl)
            ? nil : "returned a TTL of \(ttl) s for lease \(lease), which was granted for \(last) s"
    }

    private func wrongTTLs(
        _ answer: LeaseAnswer,
        of lease: Int64,
        _ operation: Operation
    ) -> String? {
        if answer.isNotFound { return nil }
        if let problem = self.wrongTTL(answer.grantedTTL, of: lease, operation) { return problem }
        // A new leader also spreads the expiries of many leases, at several hundred per second.
        let allowance = Self.extensionMax + Int64(self.grants.count / 100)
        guard !self.history.hasForeignWrites, (0..<Self.forever).contains(answer.ttl),
            answer.ttl - allowance > answer.grantedTTL
        else { return nil }
        return "returned a remaining TTL of \(answer.ttl) s for lease \(lease), which was granted "
            + "for \(answer.grantedTTL) s"
    }

    private func wrongKeys(
        _ answer: LeaseAnswer,
        of lease: Int64,
        _ operation: Operation
    ) -> String? {
        if Set(answer.keys).count < answer.keys.count { return "listed a key twice" }
        // The Lock and Election services attach keys of their own.
        guard self.history.lockCalls.isEmpty,
            let key = answer.keys.first(where: {
                self.attachments[lease]?[$0] ?? .max > operation.ret
            })
        else { return nil }
        return "listed \(Wording(history: self.history).text(key)), which no request had attached "
            + "to lease \(lease)"
    }
}

extension LeaseAnswer {
    /// Whether a TTL query found no lease.
    ///
    /// An expired lease that awaits its revocation has a negative TTL too, but keeps its granted one.
    var isNotFound: Bool { self.ttl < 0 && self.grantedTTL == 0 }
}
