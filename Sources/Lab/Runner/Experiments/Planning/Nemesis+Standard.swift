package import ClusterModel
import Clusters
package import Faults
import Platform

extension Nemesis {
    /// The nemesis `standard`, before it is fitted to a cluster.
    static var standard: Nemesis {
        var nemesis = Nemesis(choices: Self.standardChoices)
        nemesis.pace(failover: 1_000_000_000)
        return nemesis
    }

    /// A dense nemesis with this pace and only the kinds that the cluster supports; any other is unchanged.
    package func fitted(to capabilities: Capabilities, failover: Int64) -> Nemesis {
        guard self.failover != nil else { return self }
        var fitted = self
        fitted.choices.removeAll { capabilities.obstacle(toKind: $0.kind) != nil }
        fitted.pace(failover: failover)
        return fitted
    }
}

extension ResolvedCluster {
    /// The longest time in which a lost leader is replaced, according to the cluster file.
    package var failoverTime: Duration { self.promises?.failoverTime ?? self.electionTimeout * 2 }
}

extension Experiment {
    /// Refuses a load that may be over before the first fault.
    mutating func fitNemesis(to cluster: ResolvedCluster, _ use: Capabilities.Use) throws {
        let failover = cluster.failoverTime.nanoseconds
        guard let nemesis = self.nemesis?.fitted(to: cluster.capabilities(use), failover: failover),
            nemesis.failover != nil
        else { return }
        let least = nemesis.quiet + nemesis.interval.upperBound
        guard self.duration > least else {
            throw UnfitExperiment(
                description:
                    "\(self.name) may end before its first fault, because a failover takes up to"
                    + " \(SpanText.print(failover)); set a duration longer than \(SpanText.print(least))"
            )
        }
        self.disturbance = .nemesis(nemesis)
    }
}
