import Faults

extension FaultInjector {
    /// Verifies that faults are still in force, before any of them is undone.
    func recheck(_ ids: [Int]) async {
        let checks = ids.compactMap(self.fault)
            .filter {
                !$0.isUndone && !$0.record.fault.isInstant && $0.record.outcome == .effective
            }
            .map { fault in
                (fault.id, Task { await (fault.driver.review(fault), fault.driver.recheck(fault)) })
            }
        for (id, check) in checks {
            let (results, evidence) = await check.value
            self.update(id) { fault in
                // Another heal may have been faster.
                guard !fault.isUndone else { return }
                fault.record.revise(results)
                fault.record.noteEarlyEnd(evidence)
            }
        }
    }

    /// Repeats the probes of the link faults that none has seen yet, after another fault has ended.
    ///
    /// No heal waits for them. They can only confirm a fault, because a member that has just come
    /// back may fail them for reasons of its own.
    func probeUnverifiedLinks() {
        for fault in self.active
        where fault.record.isUnverified && fault.record.fault.link != nil && !fault.isUndone
            && !fault.record.fault.isInstant && !fault.record.fault.runsToCompletion
        {
            Task {
                let results = await fault.driver.probe(fault, .during)
                guard results.allSatisfy(\.passed) else { return }
                self.update(fault.id) { if !$0.isUndone { $0.record.revise(results) } }
            }
        }
    }

    /// Whether the lab itself may have started or resumed a member during a fault.
    func mayHaveRevived(_ member: String, during fault: ActiveFault) -> Bool {
        self.fault(fault.id)?.holds(member) != true
            || self.records.contains { other in
                let restarts =
                    other.fault.keepsDown || other.fault.has(.restartsMembers)
                return restarts && other.id != fault.id && other.resolved.contains(member)
                    && other.end ?? .max >= fault.record.requestedStart
            }
    }
}

extension ActiveFault {
    /// The members for which a condition is true throughout `time`; returns at once if there are none.
    func members(
        throughout time: Duration,
        where condition: @Sendable (String) async -> Bool
    ) async -> [String] {
        let deadline = ContinuousClock.now + time
        var members = self.action.members
        while true {
            let isLast = ContinuousClock.now >= deadline
            for member in members where await !condition(member) {
                members.removeAll { $0 == member }
            }
            if members.isEmpty || isLast { return members }
            try? await Task.sleep(for: .milliseconds(10))
        }
    }
}
