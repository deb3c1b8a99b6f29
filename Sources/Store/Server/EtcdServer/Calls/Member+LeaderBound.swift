import EtcdAPI
import GRPCTransport
import ReplicaCore

/// Streams that end when the member has no leader.
extension Member {
    /// Remembers a stream if it demands a leader or can be redirected.
    func bindToLeader(_ stream: any StreamSink) -> UInt64? {
        let isRedirectable =
            self.configuration.redirectsWithoutLeader && stream.context.isResumable
        guard stream.context.metadata.demandsLeader || isRedirectable else { return nil }
        self.lastLeaderBoundStream += 1
        self.leaderBoundStreams[self.lastLeaderBoundStream] = stream
        return self.lastLeaderBoundStream
    }

    func unbindFromLeader(_ number: UInt64?) {
        if let number { self.leaderBoundStreams[number] = nil }
    }

    func noteLeader() {
        self.leaderlessSince = self.core.leader == 0 ? self.ticks : nil
    }

    /// Whether the member has had no leader for three election timeouts.
    var isLeaderOverdue: Bool {
        guard let since = self.leaderlessSince else { return false }
        let patience = 3_000_000 * Int64(self.configuration.electionMilliseconds)
        return Int64(self.ticks - since) * self.tickNanoseconds >= patience
    }

    /// Ends the streams that demand a leader once it is overdue, as etcd does.
    func endLeaderBoundStreams() {
        guard self.isLeaderOverdue else { return }
        self.endLeaderBoundStreams(with: .noLeader, where: \.metadata.demandsLeader)
    }

    func endLeaderBoundStreams(with error: EtcdError, where isSelected: (CallContext) -> Bool) {
        for (number, stream) in self.leaderBoundStreams where isSelected(stream.context) {
            self.leaderBoundStreams[number] = nil
            stream.fail(self.status(error))
        }
    }
}

extension GRPCMetadata {
    var demandsLeader: Bool { !self.isEmpty && self.first("hasleader") == "true" }
}
