import GRPCTransport

/// Who a call says it comes from; nothing here has been believed yet.
///
/// Indirect, so that a call stays small and nobody's costs no reference.
indirect enum Caller {
    case nobody
    /// A user, by the token that `Authenticate` gave.
    case user(token: String)

    init(_ metadata: GRPCMetadata) {
        // etcd's client has the first name, the gateway and peers the second.
        let token =
            metadata.isEmpty ? nil : metadata.first("token") ?? metadata.first("authorization")
        self = token.map { .user(token: $0) } ?? .nobody
    }

    /// What tells the leader on whose behalf a member asks.
    var headers: [(name: String, value: String)] {
        guard case .user(let token) = self else { return [] }
        return [("Authorization", token)]
    }
}
