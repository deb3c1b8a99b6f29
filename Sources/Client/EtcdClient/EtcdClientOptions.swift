public import NIOCore
public import TLS

/// The configuration of a client.
public struct EtcdClientOptions: Sendable {
    /// The retry behaviour of a client.
    public enum Mode: Sendable {
        /// For measurements: one endpoint, no retries, and exactly one request per call apart from
        /// authentication, so that the caller knows when each request was sent.
        case lab
        /// For applications: failed calls are retried when that is safe, with failover.
        case application(RetryPolicy)
    }

    /// The retry behaviour.
    public var mode: Mode

    /// The default time limit for a call, including retries.
    public var timeout: Duration

    /// The time limit for connecting; the wait counts towards the call's timeout.
    public var connectTimeout: Duration

    /// The source IP address to connect from, such as "127.1.0.7"; nil lets the system choose.
    public var localAddress: String?

    /// Whether a member without a leader rejects calls immediately (etcd's `hasleader` metadata).
    ///
    /// Streams also end when their member has had no leader for a while.
    public var requireLeader = false

    /// The auth token of an authenticated user; nil for none.
    ///
    /// With `credentials`, this is only the initial token.
    public var token: String? {
        get { self.hiddenToken?.text }
        set { self.hiddenToken = newValue.map(HiddenToken.init) }
    }

    private var hiddenToken: HiddenToken?

    /// The user to authenticate as; nil disables authentication.
    ///
    /// The client authenticates before its first call, and again after a member rejects its token.
    /// Concurrent calls share that login, and fail without being sent if it fails. In application
    /// mode the rejected call is retried if it certainly had no effect, and streams are reopened.
    /// In lab mode it fails, and the next call authenticates. While authentication is disabled on
    /// the cluster, calls carry no token until one is rejected for lacking it.
    public var credentials: EtcdCredentials?

    /// The time for a login in lab mode, if it is longer than `timeout`.
    ///
    /// Calls do not wait longer for it.
    package var loginTimeout = Duration.zero

    /// The trusted CAs and the client certificate; if set, every endpoint uses TLS.
    ///
    /// Otherwise only `https` and `unixs` endpoints use TLS, with the system CAs and no client
    /// certificate.
    public var tls: TLSContext?

    /// The maximum response size, in bytes; nil for the transport's limit.
    public var maxReceiveBytes: Int?

    /// The maximum request size, in bytes; nil for 2 MiB, as in etcd's client.
    public var maxSendBytes: Int?

    /// The idle time before a keepalive ping; nil disables pings.
    ///
    /// Members close connections that ping more often than every 5 s.
    public var keepaliveInterval: TimeAmount?

    /// The timeout for a keepalive ping; nil for the transport's default.
    public var keepaliveTimeout: TimeAmount?

    /// The lab's options: one endpoint, no retries, one second per call.
    public static let lab = EtcdClientOptions(mode: .lab, timeout: .seconds(1))

    /// Options for applications: retries according to `policy`, ten seconds per call.
    public static func application(_ policy: RetryPolicy) -> EtcdClientOptions {
        EtcdClientOptions(mode: .application(policy), timeout: .seconds(10))
    }

    /// Creates options; set the other properties afterwards.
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
