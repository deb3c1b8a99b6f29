import NIOCore
import NIOPosix
public import TLS

extension EtcdClient {
    /// Creates a client for an application; it connects on first use.
    ///
    /// The client fails over to the next endpoint when a member fails, stops responding or has no
    /// leader, and retries calls when that is safe. It can be shared between tasks, and closes its
    /// connections when it is released.
    ///
    /// - Parameters:
    ///   - endpoints: Comma-separated client URLs, as for `etcdctl --endpoints`.
    ///   - tls: The trusted CAs and the client certificate; without it, `https` endpoints are
    ///     verified against the system CAs.
    ///   - credentials: The user to authenticate as.
    ///   - timeout: The time limit for a call, including retries; each attempt of a read gets a
    ///     fifth of it, and at least two seconds.
    /// - Throws: `EndpointError` for an invalid endpoint, `TLSError` for an unusable file.
    public convenience init(
        _ endpoints: String,
        tls: TLSSettings? = nil,
        credentials: EtcdCredentials? = nil,
        timeout: Duration = .seconds(10)
    ) throws {
        let words = endpoints.split { $0 == "," || $0.isWhitespace }
        guard !words.isEmpty else {
            throw EndpointError(text: endpoints, problem: "no endpoint was given")
        }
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
    /// Trusts the CAs in a file, like `etcdctl --cacert`.
    public static func files(ca: String) -> TLSSettings { TLSSettings(authorities: ca) }

    /// Also presents a client certificate, like `etcdctl --cert --key`; without `ca`, the system
    /// CAs are trusted.
    public static func files(ca: String? = nil, cert: String, key: String) -> TLSSettings {
        TLSSettings(pair: Pair(certificate: cert, key: key), authorities: ca)
    }
}
