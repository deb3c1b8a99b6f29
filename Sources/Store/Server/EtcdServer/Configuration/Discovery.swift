import Basics
import EtcdClient
import TLS

/// How a member without data learns of the initial cluster when it is not written down.
enum Discovery: Sendable {
    /// From the SRV records of a domain; the suffix tells clusters of one domain apart.
    case records(domain: String, suffix: String)
    /// From another cluster, at which all members register.
    case service(Service)
    /// The same by the v2 API; the URL as it was written is the token.
    case v2(MemberURL, token: String)

    struct Service: Sendable {
        let token: String
        let endpoints: [Endpoint]
        /// Nil leaves it to each endpoint's scheme.
        let tls: TLSSettings?
        let dialTimeout: Duration
        let requestTimeout: Duration
        let keepaliveInterval: Duration
        let keepaliveTimeout: Duration
    }

    /// Nil when the flags ask for none; throws etcd's sentences about those that do not go together.
    init?(_ values: FlagValues) throws(ProgramError) {
        let (domain, token) = (values["discovery-srv"], values["discovery-token"])
        let endpoints = values.list("discovery-endpoints")
        // etcd's sample file spells the default out.
        let isWritten = !["", FlagTable.byName["initial-cluster"]?.initial].contains(
            values["initial-cluster"]
        )
        let ways = [isWritten, !values["discovery"].isEmpty, !domain.isEmpty, !endpoints.isEmpty]
        guard ways.count(where: { $0 }) <= 1 else {
            throw ProgramError(
                #"multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "#
                    + #""discovery", "discovery-endpoints" or "discovery-srv""#
            )
        }
        guard token.isEmpty == endpoints.isEmpty else {
            throw ProgramError("both --discovery-token and --discovery-endpoints must be set")
        }
        if !domain.isEmpty {
            let name = values["discovery-srv-name"]
            self = .records(domain: domain, suffix: name.isEmpty ? "" : "-\(name)")
        } else if !token.isEmpty {
            self = .service(try Service(token, endpoints, values))
        } else if !values["discovery"].isEmpty {
            self = .v2(try Self.url(values), token: values["discovery"])
        } else {
            return nil
        }
    }

    private static func url(_ values: FlagValues) throws(ProgramError) -> MemberURL {
        let text = values["discovery"]
        let port = text.lowercased().hasPrefix("https:") ? 443 : 80
        guard let url = try? MemberURL(parsing: text, defaultPort: port), !url.isUnix,
            !url.host.isEmpty, !url.isBare,
            !url.text.contains(where: { "@?#".contains($0) || $0.isWhitespace })
        else {
            let shown = Redaction.value(text, ofFlag: "discovery")
            throw ProgramError("invalid --discovery URL \(shown); expected http://HOST:PORT/PATH")
        }
        guard values["discovery-proxy"].isEmpty else {
            throw ProgramError(
                """
                --discovery-proxy is not supported; use a discovery service that is directly \
                reachable
                """
            )
        }
        return url
    }
}

extension Discovery.Service {
    fileprivate init(_ token: String, _ texts: [String], _ values: FlagValues) throws(ProgramError)
    {
        // 0 stands for no limit; a year is as good, and can be added to any clock.
        func span(_ name: String) -> Duration {
            let year: Int64 = 365 * 86_400_000_000_000
            let written = values.nanoseconds("discovery-\(name)")
            return .nanoseconds(written > 0 ? min(written, year) : year)
        }
        guard values["discovery-user"].isEmpty else {
            throw ProgramError(
                """
                --discovery-user is not supported; use a discovery service that requires no \
                password
                """
            )
        }
        var endpoints: [Endpoint] = []
        do throws(EndpointError) {
            for text in texts { endpoints.append(try Endpoint(parsing: text)) }
        } catch {
            // A password may contain a comma, so only the whole list can be masked.
            let list = values["discovery-endpoints"]
            let masked = Redaction.value(list, ofFlag: "discovery-endpoints")
            var shown = error
            if masked != list { shown.text = masked }
            throw ProgramError("--discovery-endpoints: invalid \(shown)")
        }
        var tls = TLSSettings(
            pair: try values.pair("discovery-cert", "discovery-key"),
            authorities: values["discovery-cacert"].isEmpty ? nil : values["discovery-cacert"]
        )
        tls.verifiesServers = !values.boolean("discovery-insecure-skip-tls-verify")
        let isAsked = tls != TLSSettings() || !values.boolean("discovery-insecure-transport")
        self.init(
            token: token,
            endpoints: endpoints,
            tls: isAsked ? tls : nil,
            dialTimeout: span("dial-timeout"),
            requestTimeout: span("request-timeout"),
            // gRPC's own least: members hang up on those who ping much more often.
            keepaliveInterval: max(.seconds(10), span("keepalive-time")),
            keepaliveTimeout: span("keepalive-timeout")
        )
    }
}
