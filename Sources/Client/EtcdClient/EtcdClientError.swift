public import EtcdAPI
public import GRPCTransport

/// The error of a failed call.
public struct EtcdClientError: Error, Sendable, CustomStringConvertible {
    /// The endpoint of the last attempt.
    public var endpoint: Endpoint
    /// The RPC, such as `KV.Put`.
    public var operation: String
    /// The gRPC status.
    public var code: GRPCStatusCode
    /// The status message; for a server error, etcd's exact text.
    public var message: String
    /// Whether the error came from the server or from the client.
    public var origin: GRPCError.Origin
    /// Whether the request may have taken effect.
    public var outcome: OutcomeCertainty
    /// The explanation of `outcome`.
    public var reason: String
    /// Whether the same request may succeed later or at another member.
    public var isTransient: Bool
    /// Whether the client has given up its token for it, and logs in before the next call.
    package var wantsLogin = false

    /// The etcd error, if the member returned one.
    public var etcdError: EtcdError? {
        guard self.origin == .server else { return nil }
        return EtcdError(code: self.code.rawValue, message: self.message)
    }

    /// Whether a failed write may have taken effect, or may still do so.
    ///
    /// Repeating such a write could apply it twice; a transaction with a condition prevents that.
    public var mayHaveHappened: Bool { self.outcome == .unknown }

    /// Whether the revision that a read or a watch needs has been compacted.
    public var isCompacted: Bool { self.etcdError == .compacted }

    /// One sentence with the RPC, the endpoint, the status and the outcome.
    public var description: String {
        let outcome =
            switch self.outcome {
            case .definite: "it had no effect"
            case .unknown: "its outcome is unknown"
            }
        return "\(self.operation) at \(self.endpoint): \(self.code): \(self.message)"
            + " (\(outcome): \(self.reason))"
    }
}
