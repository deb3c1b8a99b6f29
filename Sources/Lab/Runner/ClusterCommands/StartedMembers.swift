import Faults
package import Supervision

/// Members that somebody starts by hand, until they serve.
package struct StartedMembers: Sendable {
    private let client: ControlClient
    private let names: [String]

    package init(_ names: [String], of client: ControlClient) {
        self.names = names
        self.client = client
    }

    /// Starts those that are down, and returns when each serves or cannot yet, with a sentence for each
    /// such member and for each fault that this ends.
    ///
    /// Throws when the time is over; then `advice` says what to do about it.
    package func start(
        within limit: Duration = ClusterReadiness.usualLimit,
        advice: String = ""
    ) async throws -> [String] {
        let faults = StartedFaults(try await self.client.status(), holding: self.names)
        try await self.client.send(.start(members: self.names))
        let notes = try await faults.sentences(from: self.client)
        return notes + (try await self.serve(self.names, within: limit, advice: advice))
    }

    /// Stops and starts them one after the other, each when the one before it serves.
    package func restart(
        within limit: Duration = ClusterReadiness.usualLimit
    ) async throws -> [String] {
        var notes: [String] = []
        for name in self.names {
            try await self.client.send(.restart(members: [name]))
            notes += try await self.serve([name], within: limit)
        }
        return notes
    }

    private func serve(
        _ names: [String],
        within limit: Duration = ClusterReadiness.usualLimit,
        advice: String = ""
    ) async throws -> [String] {
        let status = try await self.client.status()
        let (cluster, names) = (status.reachability, names.filter { status[$0] != nil })
        let able = names.filter { name in
            // Who has ended again is waited for, too: the wait says at once how it ended.
            if cluster.down.contains(name) { return true }
            let isOfOtherService = status.systemVoters.map { !$0.contains(name) } ?? false
            return isOfOtherService ? !cluster.frozen.contains(name) : cluster.canServe(name)
        }
        try await ClusterReadiness(client: self.client)
            .wait(for: able, within: limit, advice: advice)
        let running = cluster.awake.count
        let majority = cluster.members.count / 2 + 1
        return names.filter { !able.contains($0) }.map { name in
            if cluster.frozen.contains(name) {
                return "note: \(name) is paused; resume it with tern unpause \(name)"
            }
            return "note: \(name) is running but cannot serve yet: "
                + (running < majority
                    ? "\(running) of \(cluster.members.count) members are running, and a quorum needs \(majority)"
                    : "active faults separate it from a quorum or from its clients")
        }
    }
}
