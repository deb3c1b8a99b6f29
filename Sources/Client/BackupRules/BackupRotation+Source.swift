/// The choice of the cluster and the member that supply a backup.
extension BackupRotation {
    private enum Outcome {
        /// `isProven` says that it continues the previous backup beyond doubt.
        case snapshot(Snapshot, isProven: Bool)
        /// The cluster has another history; `isWipe` says that most of its members have shown that.
        case contradiction(String, isWipe: Bool)
        case failure(String)
    }

    /// Downloads a snapshot of the cluster that most endpoints belong to, or else of the only one that
    /// continues the previous backup.
    func fetch(from poll: EndpointPoll) async throws -> (clusterID: String, snapshot: Snapshot) {
        let failed = poll.endpoints.compactMap { name in poll.problems[name].map { (name, $0) } }
        // Without a source, the last problem is the error.
        for (endpoint, reason) in failed.dropLast(poll.hasSource ? 0 : 1) {
            self.environment.warn(.endpointFailed(endpoint, reason: reason))
        }
        guard poll.hasSource else {
            let problem = failed.last.map { "\($0): \($1)" } ?? poll.summary
            throw BackupRefusal.noSource(problem: problem, survivor: self.survivor(in: poll))
        }
        let hasKeysToCompare = self.previous?.content.keys.isEmpty == false
        let (cluster, snapshot): (EndpointPoll.Cluster, Snapshot)
        if let chosen = poll.majority ?? (hasKeysToCompare ? nil : poll.unopposed) {
            (cluster, snapshot) = (chosen, try await self.fetch(from: chosen, in: poll))
            if poll.majority == nil {
                self.environment.warn(.unconfirmedCluster(summary: poll.summary))
            }
        } else {
            (cluster, snapshot) = try await self.fetchByHistory(in: poll)
        }
        for other in poll.clusters where other.endpoints != cluster.endpoints {
            self.environment.warn(.otherCluster(summary: other.summary))
        }
        return (cluster.id, snapshot)
    }

    private func fetch(
        from cluster: EndpointPoll.Cluster,
        in poll: EndpointPoll
    ) async throws -> Snapshot {
        switch try await self.download(from: cluster) {
        case .snapshot(let snapshot, _): return snapshot
        case .failure(let problem):
            throw BackupRefusal.noSource(problem: problem, survivor: self.survivor(in: poll))
        case .contradiction(let reason, let isWipe):
            // The advice to start a new series is safe only if no endpoint can have the real cluster.
            guard poll.clusters.count == 1, poll.majority != nil else {
                throw BackupRefusal.disagreement(summary: poll.summary)
            }
            if isWipe, var series = self.series, series.refusal == nil {
                series.refusal = reason
                try self.environment.write(series)
            }
            throw BackupRefusal.otherHistory(reason: reason, summary: poll.summary)
        }
    }

    private func fetchByHistory(
        in poll: EndpointPoll
    ) async throws -> (EndpointPoll.Cluster, Snapshot) {
        let disagreement = BackupRefusal.disagreement(summary: poll.summary)
        var candidates = poll.clusters.filter { $0.id == self.series?.clusterID }
        if candidates.count > 1 {
            var possible: [EndpointPoll.Cluster] = []
            for cluster in candidates {
                if case .contradiction = try await self.download(from: cluster) { continue }
                possible.append(cluster)
            }
            candidates = possible
        }
        guard candidates.count == 1 else { throw disagreement }
        switch try await self.download(from: candidates[0]) {
        case .snapshot(let snapshot, isProven: true): return (candidates[0], snapshot)
        case .failure(let problem): throw BackupRefusal.noSource(problem: problem, survivor: nil)
        case .snapshot, .contradiction: throw disagreement
        }
    }

    /// Tries the members in turn, and the slow ones again at the end.
    private func download(from cluster: EndpointPoll.Cluster) async throws -> Outcome {
        if let id = self.series?.clusterID, id != cluster.id {
            return .contradiction(
                "the cluster ID changed from \(id) to \(cluster.id)",
                isWipe: false
            )
        }
        let sources = cluster.sources
        var queue = sources.map { (source: $0, acceptsSlow: sources.count == 1) }[...]
        var problem = cluster.summary
        var contradictions = 0
        while let (source, acceptsSlow) = queue.popFirst() {
            let outcome: Outcome
            do {
                let snapshot = try await self.environment.download(
                    from: source,
                    acceptsSlow: acceptsSlow
                )
                outcome = try self.judge(snapshot, from: source)
            } catch let failure as SourceFailure {
                if failure.isSlow, !acceptsSlow { queue.append((source, true)) }
                outcome = .failure(failure.reason)
            }
            switch outcome {
            case .snapshot: return outcome
            case .contradiction(let reason, _), .failure(let reason):
                if case .contradiction = outcome { contradictions += 1 }
                if 2 * contradictions > sources.count { return outcome }
                problem = "\(source.endpoint): \(reason)"
                if !queue.isEmpty {
                    self.environment.warn(.endpointFailed(source.endpoint, reason: reason))
                }
            }
        }
        return .failure(problem)
    }

    private func judge(_ snapshot: Snapshot, from source: EndpointAnswer) throws -> Outcome {
        let revision = snapshot.content.revision
        guard revision >= source.revision else {
            return .failure(
                "it served revision \(source.revision), but its snapshot ends at \(revision)"
            )
        }
        var reason: String?
        if let old = self.series?.revision, revision < old {
            reason = "the cluster's revision fell from \(old) to \(revision)"
        } else if let previous = self.previous {
            switch try snapshot.content.ancestry(from: previous.content) {
            case .continues: return .snapshot(snapshot, isProven: true)
            case .diverges:
                reason = "the cluster's history differs from that in \(previous.entry.name)"
            case .unknown: break
            }
        }
        guard let reason = self.series?.refusal ?? reason else {
            return .snapshot(snapshot, isProven: false)
        }
        return .contradiction(reason, isWipe: true)
    }

    /// The endpoint whose data is worth saving when the cluster has lost its quorum.
    private func survivor(in poll: EndpointPoll) -> String? {
        guard let cluster = poll.majority, cluster.sources.isEmpty else { return nil }
        let newest = cluster.newest
        guard let series = self.series else { return newest.revision > 1 ? newest.endpoint : nil }
        return series.clusterID == cluster.id && newest.revision >= series.revision
            ? newest.endpoint : nil
    }
}
