import Basics
import HTTP
import NIOHTTP1
import StoreBasics

/// Decides what becomes of a request to the client port: whether its host and origin are welcome, and
/// whether the gateway, the v2 API or a route answers.
struct ClientRouter {
    private let member: any MemberAccess
    private let gateway: Gateway?
    /// Whether the requests come by TLS.
    var isSecure = false
    /// Of the certificate that they come with, if one was verified.
    var commonName: String?
    var connection: ObjectIdentifier?

    init(_ member: any MemberAccess) {
        self.member = member
        self.gateway = member.configuration.servesGateway ? Gateway(member) : nil
    }

    func route(_ request: HTTPRequest, _ reply: HTTPReply) -> any HTTPReader {
        if let refusal = self.refusal(ofHost: request.headers.first(name: "Host") ?? "") {
            return BodilessReader { reply.send(refusal) }
        }
        let (origin, origins) = (request.origin, self.member.configuration.origins)
        if let refusal = self.member.originCheck.refusal(of: origin, from: request.peer) {
            return BodilessReader { reply.send(.text(403, refusal)) }
        }
        reply.headers = self.permission(for: origin)
        // Load balancers ask so whether anybody is there, and browsers whether they may ask.
        if request.method == .OPTIONS { return BodilessReader { reply.send(.empty(200)) } }
        if self.member.configuration.servesV2, request.path.hasPrefix("/v2/") {
            let commonName = origin.map(origins.names) == false ? nil : self.commonName
            return self.member.serve(reply) { V2Exchange($0, request, commonName: commonName, $1) }
        }
        return self.gateway?.serve(request, on: self.connection, reply)
            ?? self.member.serve(reply) { member, reply in
                BodilessReader {
                    HTTPRoute.serve(request, of: HTTPRoute.clients, by: member, reply.send)
                }
            }
    }

    /// A page may have its own name resolve to this member, and would then be of the same origin
    /// (CVE-2018-5702).
    ///
    /// With TLS the certificate would not be for that name.
    private func refusal(ofHost authority: String) -> HTTPResponse? {
        guard !self.isSecure, let hosts = self.member.configuration.hosts else { return nil }
        let host = (try? MemberURL.split(authority[...]))?.host ?? authority
        guard !hosts.contains(host) else { return nil }
        return .text(421, "the Host header \(GoValue.quoted(host)) is not in --host-whitelist")
    }

    /// What tells a browser that a page of an allowed origin may read the response (CORS).
    private func permission(for origin: String?) -> [(name: String, value: String)] {
        guard let allowed = self.member.configuration.origins.allowsAll ? "*" : origin else {
            return []
        }
        return [
            ("Access-Control-Allow-Headers", "accept, content-type, authorization"),
            ("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE"),
            ("Access-Control-Allow-Origin", allowed),
        ]
    }
}

extension HTTPRequest {
    /// The origin of the web page that sent it, if one did.
    var origin: String? { self.headers.first(name: "Origin") }
}
