public import NIOCore
public import TLS

/// How a client behaves.
public struct EtcdClientOptions: Sendable {
    /// Whom the client works for.
    public enum Mode: Sendable {
        /// A measuring instrument: one endpoint, and one request on the wire for every call besides
        /// a login, so that the caller knows what was asked when. Nothing is ever tried again.
        case lab
        /// An application: failed calls are tried again where that is safe, at other endpoints too.
        case application(RetryPolicy)
    }

    /// Whom the client works for.
    public var mode: Mode

    /// How long a call may take with everything it does, unless the call says otherwise.
    public var timeout: Duration

    /// How long connecting may take; a call waits for it within its own time.
    public var connectTimeout: Duration

    /// The source IP address to connect from, such as "127.1.0.7"; nil lets the system choose.
    public var localAddress: String?

    /// Whether members that see no leader shall refuse at once (etcd's `hasleader` metadata).
    ///
    /// Streams end too when their member has been without a leader for a while.
    public var requireLeader = false

    /// The token of a user who has authenticated; nil for none.
    ///
    /// With `credentials` it is only the first that the client uses.
    public var token: String? {
        get { self.hiddenToken?.text }
        set { self.hiddenToken = newValue.map(HiddenToken.init) }
    }

    private var hiddenToken: HiddenToken?

    /// Whom the client logs in as; nil for a client that never does.
    ///
    /// It logs in before its first call, and after a member has refused its token; calls that come
    /// meanwhile share that login, and fail unsent when it fails. In application mode the refused
    /// call is tried again if it surely had no effect, and streams are opened again. In lab mode it
    /// fails, and the next call logs in. While authentication is not enabled calls go without a
    /// token, until one is refused for that.
    public var credentials: EtcdCredentials?

    /// How the client proves itself and whom it trusts; with it, every endpoint is spoken to by TLS.
    ///
    /// Without it only `https` and `unixs` endpoints are, with no certificate of the client's and the
    /// system's authorities.
    public var tls: TLSContext?

    /// The largest response accepted, in bytes; nil for what the transport accepts.
    public var maxReceiveBytes: Int?

    /// The largest request sent, in bytes; nil for etcd's client's own limit of 2 MiB.
    public var maxSendBytes: Int?

    /// Silence after which a ping asks whether the member is there; nil for no pings.
    ///
    /// Members close connections that ping more often than every 5 s.
    public var keepaliveInterval: TimeAmount?

    /// How long the answer to a ping may take; nil for the transport's own limit.
    public var keepaliveTimeout: TimeAmount?

    /// What the lab uses: one endpoint, no retry, a second per call.
    public static let lab = EtcdClientOptions(mode: .lab, timeout: .seconds(1))

    /// What an application uses: retries by `policy`, ten seconds per call.
    public static func application(_ policy: RetryPolicy) -> EtcdClientOptions {
        EtcdClientOptions(mode: .application(policy), timeout: .seconds(10))
    }

    /// Makes options; what is not given here is set afterwards.
    public init(mode: Mode, timeout: Duration) {
        self.mode = mode
        self.timeout = timeout
        self.connectTimeout = .seconds(1)
    }

    /// The same options with the source address `address`.
    public func bound(to address: String) -> EtcdClientOptions {
        var options = self
        options.localAddress = address
        return options
    }
}
