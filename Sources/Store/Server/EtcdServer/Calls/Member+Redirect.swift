import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import Platform
import ReplicaCore

/// `--redirect-without-leader`: a member refuses the calls that their clients resend to another member.
///
/// Every other call gets etcd's behaviour.
extension Member {
    /// The wait before a new stream is refused, because Go's `KeepAliveOnce` opens the next one without a pause.
    private static let refusalPause: TimeAmount = .milliseconds(25)

    /// Records the arrival of a call, and returns its treatment in case the member has no leader.
    func noteAttempt(_ context: CallContext, _ request: ByteBuffer) -> RedirectedCalls.Decision {
        guard self.configuration.redirectsWithoutLeader, context.hasClientAPIVersion else {
            return .hold
        }
        guard self.core.isRedirecting else { return .redirect }
        let call = RedirectedCalls.Identity(
            peer: context.peer,
            path: context.path,
            requestHash: request.hashValue,
            deadline: context.deadline.map { Int64(clamping: $0.uptimeNanoseconds) }
        )
        let now = Int64(NIODeadline.now().uptimeNanoseconds)
        return self.redirectedCalls.noteAttempt(of: call, at: now)
    }

    /// Redirects a new stream if its client would open it on another member, and returns whether it did.
    func tryRedirect(_ stream: any StreamSink) -> Bool {
        guard self.core.isRedirecting, stream.context.isResumable,
            self.noteAttempt(stream.context, ByteBuffer()) == .redirect
        else { return false }
        self.loop.assumeIsolated().scheduleTask(in: Self.refusalPause) {
            stream.fail(self.status(.redirected))
        }
        return true
    }

    /// Called when the core starts or stops redirecting.
    func noteRedirecting() {
        self.wasRedirecting = self.core.isRedirecting
        for stream in Array(self.healthStreams.values) { stream.report() }
        guard self.wasRedirecting else {
            self.redirectedCalls = RedirectedCalls()
            self.redirectedPeers = []
            return self.logger.info("stopped redirecting clients")
        }
        self.logger.warn("no leader; redirecting clients to other members")
        let streams = self.leaderBoundStreams.values.map(\.context).filter(\.isResumable)
        self.redirectedPeers = Set(streams.map(\.peer))
        self.endLeaderBoundStreams(with: .redirected, where: \.isResumable)
    }
}

extension CallContext {
    /// Whether this is a stream that its client opens again after a redirect.
    var isResumable: Bool {
        self.hasClientAPIVersion && (self.path == RPC.watch || self.path == RPC.leaseKeepAlive)
    }
}
