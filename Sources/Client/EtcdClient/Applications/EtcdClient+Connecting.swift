import NIOCore
import NIOPosix
public import TLS

extension EtcdClient {
    /// Makes a client for an application; nothing is connected yet.
    ///
    /// It goes on to the next endpoint when a member fails, is silent or has no leader, and tries calls
    /// again where that is safe. One client serves any number of tasks, and closes its connections when it
    /// is dropped.
    ///
    /// - Parameters:
    ///   - endpoints: The members' client URLs with commas between, as `etcdctl --endpoints` takes them.
    ///   - tls: Whom the client trusts and how it proves itself; without it, `https` endpoints are held to
    ///     the system's authorities.
    ///   - credentials: Whom it logs in as.
    ///   - timeout: How long a call may take with all its attempts; a read has a fifth of it at each
    ///     member, and at least two seconds.
    /// - Throws: `EndpointError` for an endpoint that is none, `TLSError` for a file that cannot be used.
    public convenience init(
        _ endpoints: String,
        tls: TLSSettings? = nil,
        credentials: EtcdCredentials? = nil,
        timeout: Duration = .seconds(10)
    ) throws {
        let words = endpoints.split { $0 == "," || $0.isWhitespace }
        guard !words.isEmpty else { throw EndpointError(text: endpoints, problem: "there is none") }
        // The timeout alone ends the attempts.
        var options = Options.application(
            RetryPolicy(
                attemptsMax: .max,
                attemptTimeout: max(.seconds(2), timeout / 5),
                seed: .random(in: 0...UInt64.max)
            )
        )
        options.timeout = timeout
        options.connectTimeout = max(options.connectTimeout, timeout / 10)
        options.credentials = credentials
        options.tls = try tls.map(TLSContext.init)
        // A watch at a member that is cut off, or whose host is gone, would wait in silence for ever.
        options.requireLeader = true
        options.keepaliveInterval = .seconds(10)
        options.keepaliveTimeout = .seconds(10)
        self.init(
            endpoints: try words.map { try Endpoint(parsing: String($0)) },
            group: MultiThreadedEventLoopGroup.singleton,
            options: options
        )
    }
}

extension TLSSettings {
    /// Trusts the authorities in a file, as `etcdctl --cacert`.
    public static func files(ca: String) -> TLSSettings { TLSSettings(authorities: ca) }

    /// Shows a certificate too, as `etcdctl --cert --key`; without `ca` the system's authorities are trusted.
    public static func files(ca: String? = nil, cert: String, key: String) -> TLSSettings {
        TLSSettings(pair: Pair(certificate: cert, key: key), authorities: ca)
    }
}
