package import Listening

/// A request of a peer that the owner of the transport answers.
package struct PeerRequest: Sendable {
    /// What is asked for; method and path have been checked.
    package enum Route: Hashable, Sendable {
        /// `GET /members`: the members as JSON.
        case members
        /// `GET /version`: server and cluster version as JSON.
        case version
        /// `POST /members/promote/<id>`: makes a learner a voter, answers with the members as JSON.
        case promote(UInt64)
        /// `POST /leases`: a LeaseKeepAliveRequest for the leader.
        case leases
        /// `POST /leases/internal`: a LeaseInternalRequest for the leader.
        case leasesInternal
        /// `GET /members/hashkv`: JSON in, JSON out.
        case hashKV
        /// `GET /downgrade/enabled`: `true` or `false`.
        case downgradeEnabled
    }

    package var route: Route
    package var query: String
    /// The token of the client on whose behalf the peer asks.
    package var authorization: String?
    /// The body, at most 1 MiB.
    package var body: [UInt8]
}

/// The way back for one answer.
///
/// Used once, on the transport's loop; a connection that is gone meanwhile is passed over.
package struct PeerReply {
    private let send: (HTTPResponse) -> Void

    init(_ send: @escaping (HTTPResponse) -> Void) {
        self.send = send
    }

    package func callAsFunction(_ response: HTTPResponse) { self.send(response) }
}
