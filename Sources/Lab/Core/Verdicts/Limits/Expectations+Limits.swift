import Faults
import Histories
package import Timelines

/// A service to which the limits on elections apply.
package struct LimitedService: Sendable {
    package let leader: ServiceLeader
    /// Its name for a result; nil if it is the only service with a leader.
    package let name: String?

    /// The lack of this feature is recorded only for the first service.
    var feature: StoreFeature? { self.leader.isFirst ? .leader : nil }
    /// The subject of a sentence on its elections.
    var holder: String { self.name == nil ? "The cluster" : "The service" }
}

extension Expectations {
    package func limitedServices(in analysis: RunAnalysis) -> [LimitedService] {
        let hasSeveral = self.services != nil || !analysis.furtherServices.isEmpty
        return analysis.leaders(ofServices: self.services).map {
            LimitedService(leader: $0, name: hasSeveral ? $0.service : nil)
        }
    }

    /// The limits on times and elections, in the order of the reports.
    func limits(in analysis: RunAnalysis) -> [any Checker] {
        let services = self.limitedServices(in: analysis)
        var checkers: [any Checker] = []
        if let limit = self.newLeaderWithin {
            checkers += services.map {
                TimeLimit(subject: .newLeaderWithin, limit: limit, service: $0)
            }
        }
        if let limit = self.leaderOverlap { checkers.append(OverlapLimit(limit: limit)) }
        if let limit = self.writeOutage {
            checkers.append(TimeLimit(subject: .writeOutage, limit: limit))
        }
        if let limit = self.recoveryWithin { checkers.append(RecoveryLimit(limit: limit)) }
        if let limit = self.elections {
            checkers += services.map { ElectionLimit(limit: limit, limited: $0) }
        }
        for limit in self.percentiles {
            let subjects: [LimitedService?] = limit.subject == .newLeaderWithin ? services : [nil]
            checkers += subjects.map { PercentileChecker(limit: limit, limited: $0) }
        }
        return checkers
    }
}
