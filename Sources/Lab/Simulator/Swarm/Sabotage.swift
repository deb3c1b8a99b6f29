/// A lie of the simulated world, told only to prove that the checks would see it.
package enum Sabotage: String, CaseIterable, Sendable {
    /// Disks say that they synced, and did not.
    case lyingDisk = "lying-disk"
    /// Linearizable reads are asked as serializable ones.
    case staleReads = "stale-reads"
    /// One member's database gets a row that no entry wrote.
    case bentDatabase = "bent-database"
    /// Messages of watches are lost, and the connection goes on.
    case lossyWatches = "lossy-watches"
    /// What a follower forwards to its leader's peer port is lost.
    case lostForwards = "lost-forwards"
    /// A majority stays dead when everything is said to be healed.
    case deadMajority = "dead-majority"
    /// Members are put back to older copies whoever else lacks what they forget, and those that lost their
    /// data found the cluster again.
    case carelessOperator = "careless-operator"
}
