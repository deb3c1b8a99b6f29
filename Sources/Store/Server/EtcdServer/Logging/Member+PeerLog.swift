import PeerTransport
import ReplicaCore

/// The server log's lines about connections to peers, with etcd's message where etcd has one.
extension Member {
    func log(_ event: PeerEvent) {
        let detail = LogField.text("detail", event.description)
        switch event {
        case .streamOpened(let id, let kind, let direction):
            let fields = self.fields(of: id, kind, direction)
            self.logger.write(
                .info,
                "established TCP streaming connection with remote peer",
                fields
            )
        case .streamClosed(let id, let kind, let direction, let reason):
            let fields = self.fields(of: id, kind, direction) + [.text("error", reason)]
            self.logger.write(.warn, "lost TCP streaming connection with remote peer", fields)
        case .dialFailed(let id, _, let reason) where reason.contains(Self.clusterMismatch),
            .postFailed(let id, _, let reason) where reason.contains(Self.clusterMismatch):
            self.logger.warn(
                "request sent was ignored by remote peer due to cluster ID mismatch",
                .id("remote-peer-id", id),
                .text("error", Self.clusterMismatch),
                detail
            )
        case .refused(_, _, _, Self.clusterMismatch):
            self.logger.warn("request cluster ID mismatch", detail)
        case .refused(_, _, _, "to field mismatch"):
            self.logger.warn("ignored streaming request; ID mismatch", detail)
        case .dialFailed, .postFailed, .refused: self.logger.warn(event.description)
        // Once for every turn in which a peer is not there: the cause is logged elsewhere.
        case .dropped: self.logger.debug(event.description)
        }
    }

    private static let clusterMismatch = "cluster ID mismatch"

    private func fields(
        of peer: UInt64,
        _ kind: StreamKind,
        _ direction: StreamDirection
    ) -> [LogField] {
        let name = direction == .reading ? "stream-reader-type" : "stream-writer-type"
        let type = kind == .message ? "stream Message" : "stream MsgApp v2"
        return [.text(name, type), .id("local-member-id", self.core.id)]
            + self.fields("remote-peer", peer)
    }
}
