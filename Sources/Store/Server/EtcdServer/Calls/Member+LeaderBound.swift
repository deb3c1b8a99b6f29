import EtcdAPI
import GRPCTransport
import ReplicaCore

/// Streams that demand a leader.
extension Member {
    /// Remembers a stream that must end when the cluster is without a leader for a while.
    func bindToLeader(
        _ metadata: GRPCMetadata,
        _ end: @escaping (GRPCError) -> Void
    ) -> UInt64? {
        guard metadata.demandsLeader || self.configuration.redirectsWithoutLeader else {
            return nil
        }
        self.lastLeaderBoundStream += 1
        self.leaderBoundStreams[self.lastLeaderBoundStream] = end
        return self.lastLeaderBoundStream
    }

    func unbindFromLeader(_ number: UInt64?) {
        if let number { self.leaderBoundStreams[number] = nil }
    }

    func noteLeader() {
        self.leaderlessSince = self.core.leader == 0 ? self.ticks : nil
    }

    /// Ends the streams that demand a leader after three election timeouts without one, or by a redirect.
    func endLeaderBoundStreams() {
        guard !self.leaderBoundStreams.isEmpty, let since = self.leaderlessSince else { return }
        if self.core.isRedirecting { return self.endLeaderBoundStreams(with: .redirected) }
        let patience = 3_000_000 * Int64(self.configuration.electionMilliseconds)
        guard Int64(self.ticks - since) * self.tickNanoseconds >= patience else { return }
        self.endLeaderBoundStreams(with: .noLeader)
    }

    /// Called when the core starts or stops redirecting.
    func noteRedirecting() {
        self.wasRedirecting = self.core.isRedirecting
        for stream in Array(self.healthStreams.values) { stream.report() }
        guard self.wasRedirecting else { return self.logger.info("stopped redirecting clients") }
        self.logger.warn("no leader; redirecting clients to other members")
    }

    private func endLeaderBoundStreams(with error: EtcdError) {
        let streams = self.leaderBoundStreams
        self.leaderBoundStreams = [:]
        for (_, end) in streams { end(self.status(error)) }
    }
}

extension GRPCMetadata {
    var demandsLeader: Bool { !self.isEmpty && self.first("hasleader") == "true" }
}
