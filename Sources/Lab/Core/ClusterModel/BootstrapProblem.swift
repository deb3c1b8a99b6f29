/// A setting with which a real cluster was started, and which can hurt at a later start.
package enum BootstrapProblem: String, Codable, Hashable, Sendable, CaseIterable {
    case forceNewCluster, foundsOwnCluster, memberNotListed, listsDiffer
    case malformedList, duplicateURL, defaultPeerURL, unknownState, listAndDiscovery
    case dataInMemory, dataOutsideVolume, dataPlaceUnknown

    /// The setting, as the end of a sentence about a member.
    package var setting: String {
        switch self {
        case .forceNewCluster: "has force-new-cluster"
        case .foundsOwnCluster: "has no other member in initial-cluster, and the state new"
        case .memberNotListed: "is missing from its initial-cluster, by its name or its peer URL"
        case .listsDiffer:
            "has another initial-cluster or token than a member that also has the state new"
        case .malformedList: "has an entry in initial-cluster that is not NAME=SCHEME://HOST:PORT"
        case .duplicateURL: "has one URL twice in initial-cluster"
        case .defaultPeerURL:
            "lacks initial-advertise-peer-urls, whose default http://localhost:2380 is not its URL in initial-cluster"
        case .unknownState: "has an initial-cluster-state other than new or existing"
        case .listAndDiscovery: "has both initial-cluster and a discovery setting"
        case .dataInMemory: "keeps its data in memory"
        case .dataOutsideVolume: "keeps its data outside any persistent volume"
        case .dataPlaceUnknown: "may not keep its data on a persistent disk"
        }
    }

    /// When it hurts, and how.
    package var consequence: String {
        switch self {
        case .forceNewCluster:
            "etcd obeys that at every start: the member removes all others from its cluster, and loses the writes that it does not know to be committed."
        case .foundsOwnCluster:
            "etcd ignores that while the member has its data. On an empty disk, it founds a cluster of its own, and serves clients from an empty store."
        case .memberNotListed:
            "etcd ignores the list while the member has its data. On an empty disk, it cannot start."
        case .listsDiffer:
            "etcd ignores both while the members have their data. On empty disks, they get different cluster IDs, and reject each other."
        case .malformedList: "On an empty disk, etcd refuses that list and exits."
        case .duplicateURL: "On an empty disk, etcd refuses the duplicate and exits."
        case .defaultPeerURL: "On an empty disk, etcd refuses the difference and exits."
        case .unknownState: "etcd refuses that value at every start."
        case .listAndDiscovery: "etcd refuses that combination at every start."
        case .dataInMemory: "A power loss or a reboot deletes it."
        case .dataOutsideVolume:
            "It is deleted when the container or the pod is replaced, as for every new image."
        case .dataPlaceUnknown:
            "Its settings do not show that data-dir and wal-dir lie on a volume, or they lie in /tmp, which a reboot may empty."
        }
    }

    package var remedy: String {
        switch self {
        case .forceNewCluster: "Remove force-new-cluster before any member restarts."
        case .foundsOwnCluster:
            "On the member that lists no other, list all members in initial-cluster, and set initial-cluster-state to existing."
        case .memberNotListed: "List each member in initial-cluster with its own name and peer URL."
        case .listsDiffer: "Give all members the same initial-cluster and initial-cluster-token."
        case .malformedList:
            "Write initial-cluster as NAME=SCHEME://HOST:PORT for each member, separated by commas."
        case .duplicateURL: "Give each member a peer URL of its own in initial-cluster."
        case .defaultPeerURL:
            "Set initial-advertise-peer-urls to the member's URL in initial-cluster."
        case .unknownState: "Set initial-cluster-state to new or existing."
        case .listAndDiscovery: "Remove either initial-cluster or the discovery setting."
        // A member that is merely restarted on a new directory has lost its data, and so have all after a rolling change.
        case .dataInMemory, .dataOutsideVolume:
            "Take a backup. Then replace one member at a time, with member remove and member add, by one whose data-dir and wal-dir are on a persistent volume."
        case .dataPlaceUnknown:
            "Check that the directories which each member uses are on a persistent volume. If so, remove dataPlaceUnknown from the cluster file."
        }
    }
}
