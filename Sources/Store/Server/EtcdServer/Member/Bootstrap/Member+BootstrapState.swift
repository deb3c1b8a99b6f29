import HTTP
import NIOCore
import PeerTransport
import Raft
import ReplicaCore

/// The state of a member that bootstrapped a cluster, until its log has entries that involve other members.
struct BootstrapState {
    /// The last entry that founders write without having talked to each other.
    let lastEntry: UInt64
    let origin: LogOrigin
    /// Who said that this member never started before.
    var heeded: Set<UInt64> = []
    /// What came from those who are being asked.
    var held: [UInt64: [Message]] = [:]
}

/// What a founder asks those who were not there when it started.
///
/// When all members lost their power, one that lost its data as well, and whose unit says `new`, may be the
/// first to start. It founds the cluster once more, and with another one that lags behind it would make a
/// majority that never saw what was acknowledged. So it heeds no peer, be it a candidate or a leader, that
/// has not said that this member never started. Whoever speaks is there to be asked at once: a cluster that
/// is really new loses no election over it.
///
/// A member whose unit names nobody else asks as well, until it has added somebody: who speaks to it before
/// knows it from a cluster that grew without this log.
///
/// A freshly restored member is a founder too. The answer also keeps restored and empty members apart; see
/// `LogOrigin`.
extension Member {
    /// How many messages of one peer wait for its answer; raft repeats what is dropped.
    private static let heldMax = 64

    /// Keeps a message back while its sender is asked.
    func holds(_ message: Message) -> Bool {
        self.endBootstrap()
        guard let bootstrapState = self.bootstrapState,
            !bootstrapState.heeded.contains(message.from)
        else {
            return false
        }
        let held = bootstrapState.held[message.from]?.count ?? 0
        if held < Self.heldMax {
            self.bootstrapState?.held[message.from, default: []].append(message)
        }
        // Asked last: that nobody knows how to reach the sender is known at once.
        if held == 0 { self.askMembers(of: message.from) }
        return true
    }

    /// From the first entry of a leader on, others may know this member as started because it told them
    /// so itself.
    private func endBootstrap() {
        guard let bootstrapState = self.bootstrapState,
            self.core.appliedIndex > bootstrapState.lastEntry,
            self.core.members.count > 1
        else { return }
        self.bootstrapState = nil
    }

    private func askMembers(of id: UInt64) {
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        let timeout = TimeAmount.milliseconds(Int64(self.configuration.distantAnswerMilliseconds))
        self.get("/members", from: id, timeout: timeout).whenComplete { result in
            bound.value.heard(try? result.get(), from: id)
        }
    }

    private func heard(_ response: HTTPResponse?, from id: UInt64) {
        let held = self.bootstrapState?.held.removeValue(forKey: id) ?? []
        self.endBootstrap()
        if let origin = self.bootstrapState?.origin {
            // The next message asks again.
            guard let response, let members = PeerSurvey.members(response) else { return }
            if let own = members.first(where: { $0.id == self.core.id }),
                let refusal = BootstrapChecks.refusal(of: own, origin, self.configuration)
            {
                return self.fail(refusal)
            }
            if let other = LogOrigin(response), other != origin {
                // The empty member exits, unless its cluster already serves.
                guard origin == .empty || members.contains(where: { !$0.clientURLs.isEmpty }) else {
                    return
                }
                return self.fail(origin.mismatch(in: self.configuration.dataDirectory))
            }
            self.bootstrapState?.heeded.insert(id)
        }
        for message in held { self.received(message) }
    }
}
