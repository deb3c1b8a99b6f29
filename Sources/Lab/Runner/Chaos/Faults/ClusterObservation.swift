/// What the fault injector needs of whoever watches the cluster.
package protocol ClusterObservation: Sendable {
    /// The member that leads now, asked afresh; nil when there is none or nobody knows.
    func confirmedLeader() async -> String?
}
