package import ClusterModel
package import Histories

/// The settings in a history's header that its figures depend on.
package struct RecordedSetup: Sendable {
    /// The clients' request timeout, in nanoseconds.
    package let clientTimeout: Int64
    /// The members' election timeout, in nanoseconds; nil if it is unknown or they differ.
    package let electionTimeout: Int64?
    /// The duration of the controller-manager's lease and the time between its renewals, in nanoseconds.
    package let controllerLease: (duration: Int64, retryPeriod: Int64)?
    /// The zones in order of name, each with its members.
    package let zones: [(name: String, members: [String])]
    package let apiservers: [String]
    /// The Kubernetes components, including the apiservers; none is a member of the store.
    package let components: [String]
    package let endpoint: ControlPlaneEndpoint?

    package let managerCount: Int
    /// Whether a member has `unsafe-no-fsync`.
    package let skipsSyncs: Bool
    /// The lowest quota and the container's memory limit, in bytes.
    package let quota: Int64?
    package let memoryLimit: Int64?
    /// The longest configured round trip and the configured sync time, in nanoseconds.
    package let roundTrip: Int64?
    package let syncTime: Int64?
    /// The shortest start that a probe can end, in nanoseconds.
    package let startLimit: Int64?

    /// Whether the load went through the endpoint, so that each request may have had another apiserver.
    package var isBalanced: Bool { self.endpoint != nil && !self.apiservers.isEmpty }

    /// The servers that took the lab's API requests.
    package var apiRoutes: [String] {
        self.apiservers + (self.isBalanced ? [ControlPlaneEndpoint.name] : [])
    }

    package init(of history: History) {
        func amount(_ key: HeaderKey) -> Int64? {
            history[key].flatMap { Int64($0) }.flatMap { (0..<1 << 56).contains($0) ? $0 : nil }
        }
        (self.quota, self.memoryLimit) = (amount(.quota), amount(.memoryLimit))
        (self.roundTrip, self.syncTime) = (amount(.roundTrip), amount(.syncTime))
        self.startLimit = amount(.startLimit)
        self.skipsSyncs = history[.skipsSyncs] != nil
        self.managerCount = max(1, history.words(of: .controllerManagers).count)
        let timeout = history[.clientTimeout].flatMap { Int64($0) } ?? 0
        // The limit of a day keeps sums of times from overflowing.
        self.clientTimeout = timeout > 0 ? min(timeout, 86_400_000_000_000) : 1_000_000_000
        self.electionTimeout = history[.electionTimeout].flatMap { UInt16($0) }.map {
            Int64($0) * 1_000_000
        }
        let lease = history.words(of: .controllerLease).compactMap { Int64($0) }.filter { $0 > 0 }
        self.controllerLease = lease.count == 2 ? (lease[0], lease[1]) : nil
        let pairs = history.words(of: .zones).map {
            $0.split(separator: "=", maxSplits: 1).map(String.init)
        }
        self.zones = Dictionary(grouping: pairs.filter { $0.count == 2 }) { $0[1] }
            .sorted { $0.key < $1.key }.map { ($0.key, $0.value.map { $0[0] }) }
        let apiservers = history.words(of: .apiservers)
        self.apiservers = apiservers
        self.endpoint = ControlPlaneEndpoint(recordedIn: history)
        self.components =
            apiservers + history.words(of: .components).filter { !apiservers.contains($0) }
    }
}
