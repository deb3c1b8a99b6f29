import Basics
import EtcdClient
import GRPCTransport
import NIOCore
import NIOPosix
import Platform
import StorePlatform
import TLS

/// The members that a command line names, and how they are spoken to.
struct Connection: Sendable {
    /// The options that say who one is; `make-mirror` has a second set.
    struct Identity {
        var cacert = Option.cacert
        var cert = Option.cert
        var key = Option.key
        var user = Option.user
        var password = Option.password
        var insecureTransport = Option.insecureTransport
        var prompt = "Password: "
    }

    /// As they were written.
    var endpoints: [String]
    var options: EtcdClientOptions
    /// Whether of several members one without a leader is left at once, instead of waited for.
    var avoidsLeaderless: Bool

    /// One thread carries all connections.
    static let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()

    /// Reads the files, and asks for a password that is missing.
    init(
        _ invocation: Invocation,
        to endpoints: [String]? = nil,
        as identity: Identity = Identity()
    ) throws {
        self.endpoints = try endpoints ?? Self.endpoints(of: invocation)
        var options = EtcdClientOptions(mode: .lab, timeout: invocation.duration(.commandTimeout))
        func span(_ option: Option) -> Duration? {
            invocation.duration(option) > .zero ? invocation.duration(option) : nil
        }
        func limit(_ option: Option) -> Int? {
            invocation.integer(option) > 0
                ? Int(min(invocation.integer(option), Int64(Int32.max))) : nil
        }
        options.connectTimeout = span(.dialTimeout) ?? .year
        // Members hang up on whoever pings more often; gRPC for Go raises it to the same.
        options.keepaliveInterval = span(.keepaliveTime).map { TimeAmount(max($0, .seconds(10))) }
        options.keepaliveTimeout = span(.keepaliveTimeout).map { TimeAmount($0) }
        (options.maxSendBytes, options.maxReceiveBytes) = (
            limit(.requestBytesMax), limit(.receivedBytesMax)
        )
        options.tls = try Self.tls(of: invocation, as: identity)
        if identity.user.name == Option.user.name, invocation.api != .v2,
            !invocation.text(.token).isEmpty
        {
            options.token = invocation.text(.token)
        } else {
            options.credentials = try Self.credentials(of: invocation, as: identity)
        }
        self.options = options
        self.avoidsLeaderless = invocation.text(.consistency) != "s"
        if invocation.isOn(.debug) { Self.describe(invocation) }
    }

    /// A client of all endpoints, or of one, that has logged in.
    func client(of endpoint: String? = nil) async throws -> EtcdClient {
        let endpoints = try self.resolve(endpoint.map { [$0] } ?? self.endpoints)
        var options = self.options
        if endpoints.count > 1, self.avoidsLeaderless { options.requireLeader = true }
        options.mode = .application(
            RetryPolicy(
                attemptsMax: .max,
                // A long read may take all the time there is; a member that hangs fails the connection.
                attemptTimeout: options.timeout,
                resumeTimeout: .year,
                backoffFirst: .milliseconds(10),
                backoffMax: .milliseconds(250),
                seed: Entropy.seed()
            )
        )
        // With a context the client would speak TLS to all; as with etcdctl, `http://` means plain text.
        if !endpoints.contains(where: \.isSecure) { options.tls = nil }
        let client = EtcdClient(endpoints: endpoints, group: Self.loop, options: options)
        guard let credentials = options.credentials else { return client }
        do {
            try await client.logIn()
            return client
        } catch {
            let isRefused = error.origin == .server && error.code != .unavailable
            guard credentials.password.isEmpty, isRefused else {
                throw Failure(error, .badConnection)
            }
            // For etcdctl an empty password means no login; a certificate may still name the user.
            options.credentials = nil
            return EtcdClient(endpoints: endpoints, group: Self.loop, options: options)
        }
    }

    func endpoint(_ text: String) throws -> Endpoint { try self.resolve([text])[0] }

    /// As with etcdctl, an endpoint that leaves TLS open (no scheme, or `unix:`) follows the first one, and
    /// that one is secure when any option of TLS is given.
    private func resolve(_ texts: [String]) throws -> [Endpoint] {
        var endpoints: [Endpoint] = []
        for text in texts {
            var endpoint = try Endpoint(parsing: text)
            if !endpoint.isSecure, !text.trimmed.lowercased().hasPrefix("http://") {
                endpoint.isSecure = endpoints.first?.isSecure ?? (self.options.tls != nil)
            }
            endpoints.append(endpoint)
        }
        return endpoints
    }

    private static func endpoints(of invocation: Invocation) throws -> [String] {
        let domain = invocation.text(.discovery)
        guard !domain.isEmpty else {
            let endpoints = invocation.list(.endpoints)
            guard !endpoints.isEmpty else {
                throw Failure("--endpoints is empty", .badConnection)
            }
            return endpoints
        }
        let name = invocation.text(.discoveryName)
        let rest = "\(name.isEmpty ? "" : "-")\(name)._tcp.\(domain)"
        let secure = Result { try ServiceRecords.urls(of: "_etcd-client-ssl" + rest, as: .https) }
        let plain = try? ServiceRecords.urls(of: "_etcd-client" + rest, as: .http)
        var urls = plain == nil ? try secure.get() : (try? secure.get()) ?? []
        for url in plain ?? [] {
            if invocation.isOn(.insecureDiscovery) {
                urls.append(url)
            } else {
                Console.note("ignoring discovered insecure endpoint \"\(url)\"")
            }
        }
        guard !urls.isEmpty else { throw Failure("the SRV records of \(domain) list no endpoint") }
        return urls.map(\.text)
    }

    private static func tls(of invocation: Invocation, as identity: Identity) throws -> TLSContext?
    {
        let files = try [identity.cacert, identity.cert, identity.key].map { option -> String? in
            guard invocation.isGiven(option) else { return nil }
            guard !invocation.text(option).isEmpty else {
                throw Failure.usage("empty string is passed to --\(option.name) option")
            }
            return invocation.text(option)
        }
        guard (files[1] == nil) == (files[2] == nil) else {
            throw Failure.usage(
                "--\(identity.cert.name) and --\(identity.key.name) must be used together"
            )
        }
        var settings = TLSSettings(authorities: files[0])
        settings.pair = files[1].map { TLSSettings.Pair(certificate: $0, key: files[2] ?? "") }
        if identity.cacert.name == Option.cacert.name {
            settings.verifiesServers = !invocation.isOn(.skipVerify)
            // Records can be forged; a certificate for the domain that was asked cannot.
            if invocation.isGiven(.discovery), !invocation.isOn(.insecureDiscovery) {
                settings.serverName = invocation.text(.discovery)
            }
        }
        guard settings != TLSSettings() || !invocation.isOn(identity.insecureTransport) else {
            return nil
        }
        do {
            return try TLSContext(settings)
        } catch {
            throw Failure(error, .usage)
        }
    }

    private static func credentials(
        of invocation: Invocation,
        as identity: Identity
    ) throws(Failure) -> EtcdCredentials? {
        let (user, password) = (invocation.text(identity.user), invocation.text(identity.password))
        guard !user.isEmpty else { return nil }
        guard password.isEmpty else { return EtcdCredentials(name: user, password: password) }
        if let joined = EtcdCredentials(joined: user) { return joined }
        let typed = try Console.readPassword(identity.prompt, isRequired: false)
        // Unless a certificate names the user, a member with users will only say "user name is empty".
        if typed.isEmpty, invocation.program == .ternctl, !invocation.isGiven(identity.cert) {
            Console.note(
                """
                Warning: no password was given for user \(user); pass it on standard input or \
                with --\(identity.password.name)
                """
            )
        }
        return EtcdCredentials(name: user, password: typed)
    }

    private static func describe(_ invocation: Invocation) {
        for option in Option.connection {
            let isSecret = [Option.user.name, Option.password.name, Option.token.name].contains(
                option.name
            )
            let value = invocation.list(option).joined(separator: ",")
            let shown = isSecret && !value.isEmpty ? "(given)" : value
            Console.note("\(LabState.variable(for: option.name))=\(shown)")
        }
    }
}

extension EtcdCredentials {
    /// Reads `name:password`; nil without a colon.
    init?(joined text: String) {
        let parts = text.utf8.split(
            separator: UInt8(ascii: ":"),
            maxSplits: 1,
            omittingEmptySubsequences: false
        )
        guard parts.count == 2 else { return nil }
        self.init(name: Array(parts[0]).text, password: Array(parts[1]).text)
    }
}

extension Invocation {
    /// What most commands need.
    func connect() async throws -> (client: EtcdClient, printer: Printer) {
        let printer = try Printer(self)
        return (try await Connection(self).client(), printer)
    }
}
