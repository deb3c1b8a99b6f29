package import Histories
package import Results

/// The cells of the tables of times, the same in every form of a report.
package struct TimeWords {
    package static let kinds = [OperationClass.write, .read]
    /// Follows the length of an outage that outlasted the load.
    package static let openMark = ", end not seen"
    /// Stands for a figure that a restore cut short.
    package static let notMeasurable = "not measurable"
    /// Stands for an election or an outage during a fault that counts elsewhere.
    static let otherRow = "in another row"
    /// Follows a time without a leader that ended without an election.
    static let sameLeader = " (same)"

    package let times: RunTimes

    package init(_ times: RunTimes) { self.times = times }

    /// The heading of the first column.
    package var subject: String {
        switch self.times.steps.count(where: \.isOperation) {
        case 0: "Fault"
        case self.times.steps.count: "Operation"
        default: "Fault or operation"
        }
    }

    package var title: String {
        self.times.steps.allSatisfy(\.isOperation) ? "Operations and outages" : "Faults and outages"
    }

    /// The notes on the figures that a restore affects.
    package var restoreNotes: [String] {
        let steps = self.times.steps
        let isCutShort = steps.contains {
            $0.areOutagesCutShort || $0.election?.isCutShort ?? false
        }
        return [
            steps.contains(where: \.isRestore)
                ? "A restore's own downtime counts against no limit, but an outage after it does."
                : nil,
            isCutShort ? "A figure is \(Self.notMeasurable) if a restore overlaps it." : nil,
        ].compactMap(\.self)
    }

    package func recovery(_ step: StepRow) -> String {
        step.needsRecovery ? self.recoveryTime(step) ?? "not observed" : "-"
    }

    /// Nil unless the load shows something of it.
    func recoveryTime(_ step: StepRow) -> String? {
        guard let recovery = step.recovery, recovery.isInLoad, !recovery.bounds.isUnknown else {
            return nil
        }
        return self.times.recoveryResolution.text(of: recovery.bounds)
    }

    package func catchUp(_ step: StepRow) -> String {
        step.catchUp.map(self.polledTime) ?? (step.needsCatchUp ? "not observed" : "-")
    }

    /// A time that the polls of the members have measured, and that no limit applies to.
    package func polledTime(_ bounds: Bounds) -> String {
        let resolution = TimeResolution(self.times.electionResolution.nanoseconds)
        return bounds.most == 0 ? "immediate" : resolution.text(of: bounds)
    }
}
