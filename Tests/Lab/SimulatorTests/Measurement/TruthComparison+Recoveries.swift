import Faults
import Histories
import LabEvents
import Simulator
import Timelines

/// Bounds each recovery time by the true responses and by the true states of the members.
extension TruthComparison {
    /// The end of a fault, from the simulator's own record.
    private struct Heal {
        var time: Int64
        /// The members whose process, disk or links the fault touched.
        var touched: [String]
        /// Those that it surely affected: of a fault on links, the members that are on all of them.
        var affected: [String]

        init?(of fault: FaultRecord) {
            guard let time = fault.effectiveEnd else { return nil }
            let targets = fault.resolved.map { $0.split(separator: ">").map(String.init) }
            let links = targets.filter { $0.count > 1 }
            self.time = time
            self.touched = Set(targets.joined()).subtracting(["clients"]).sorted()
            self.affected = self.touched.filter { name in links.allSatisfy { $0.contains(name) } }
        }
    }

    mutating func compareRecoveries(_ tally: inout Tally) {
        let gaps = Self.gaps(in: self.truth.writes)
        for row in self.analysis.outages {
            let fault = self.analysis.faults[row.fault]
            guard let heal = Heal(of: fault) else { continue }
            let name = "recovery from \(fault.title) at \(heal.time.milliseconds)"
            guard let measured = row.recovery, measured.isMeasured else {
                if self.isRecoveryVisible(after: heal, of: fault) {
                    self.differences.append("missed \(name)")
                }
                continue
            }
            let recovery = measured.time.length
            tally.recoveries += 1
            let least = self.earliestRecovery(after: heal, writeGaps: gaps) - heal.time
            let most =
                max(self.latestRecovery(after: heal), self.readiness(after: heal)) - heal.time
            if recovery < least || recovery > most {
                self.differences.append(
                    "\(name) took \(recovery.milliseconds),"
                        + " really \(least.milliseconds) to \(most.milliseconds)"
                )
            }
        }
    }

    /// No cluster has recovered while writes still wait, or before each affected member has served.
    private func earliestRecovery(after heal: Heal, writeGaps: [Range<Int64>]) -> Int64 {
        let responses = self.responses(after: heal)
        var times = heal.affected.map { member in
            responses.first { $0.member == member }?.time.upperBound ?? .max
        }
        let resolution = self.analysis.writes.resolution ?? 0
        for gap in writeGaps where gap.contains(heal.time) {
            if self.quorum.within(gap).length > resolution { times.append(gap.upperBound) }
        }
        return times.max() ?? heal.time
    }

    /// It has recovered once a write has passed through each member, or the canary had time for that.
    private func latestRecovery(after heal: Heal) -> Int64 {
        let responses = self.responses(after: heal)
        let writes = responses.filter { $0.result == .changedStore }
        let proofs = heal.touched.compactMap { member in
            writes.first { $0.member == member } ?? responses.first { $0.member == member }
        }
        let firstWrite = writes.first?.time.upperBound ?? self.result.time
        let proven = proofs.map(\.time.upperBound).reduce(firstWrite, max)
        return min(proven, self.canaryDeadline(after: heal) ?? .max)
    }

    /// A system has recovered only when the members that the heal started have also reported that they are ready.
    private func readiness(after heal: Heal) -> Int64 {
        guard !self.analysis.history.hasEtcdAPI else { return .min }
        let changes = self.analysis.history.events(of: MemberStateEvent.self).filter {
            $0.time > heal.time
        }
        let firsts = heal.touched.compactMap { member in
            changes.first {
                $0.event.member == member && ![.started, .exited].contains($0.event.state)
            }
        }
        return firsts.filter { $0.event.state == .ready }.map(\.time).max() ?? .min
    }

    /// The successful requests that were sent after a heal, in order of their ends.
    private func responses(after heal: Heal) -> [Truth.Request] {
        self.truth.requests.filter { $0.time.lowerBound >= heal.time && $0.result != .failed }
    }

    /// The time by which the members had served for so long that the canary must have noticed.
    private func canaryDeadline(after heal: Heal) -> Int64? {
        guard self.hasCanary, !heal.touched.isEmpty else { return nil }
        let able = Periods(self.truth.periods(in: heal.time..<Int64.max, where: \.canCommit))
        let serving = heal.touched.reduce(able) { $0.within(self.servingTimes(of: $1)) }
        return serving.trimmed(start: self.serviceTime, end: 0).all.first?.lowerBound
    }

    /// Whether the canary saw a recovery that no other fault or stopped process disturbed.
    private func isRecoveryVisible(after heal: Heal, of fault: FaultRecord) -> Bool {
        guard let deadline = self.canaryDeadline(after: heal),
            self.truth.requests.contains(where: { $0.time.lowerBound > deadline })
        else { return false }
        let hasOtherFault = self.analysis.faults.contains { other in
            let end = other.effectiveEnd ?? .max
            return other.id != fault.id && other.requestedStart <= deadline && end >= heal.time
        }
        let stops = self.truth.periods(in: heal.time..<deadline, where: \.hasStoppedMember)
        return !hasOtherFault && stops.isEmpty
    }
}
