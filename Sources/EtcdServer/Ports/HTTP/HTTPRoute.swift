import Listening
import NIOHTTP1

/// A path that is asked with GET and answered at once or soon.
struct HTTPRoute: Sendable {
    typealias Answer = @Sendable (Member, HTTPRequest, @escaping (HTTPResponse) -> Void) -> Void

    /// One that ends with a slash stands for all below it, and for itself without the slash.
    let path: String
    /// Whether it is served at `--listen-metrics-urls` too.
    let isForProbes: Bool
    let answer: Answer

    static let all: [HTTPRoute] = [
        HTTPRoute(path: "/version", isForProbes: false) { member, _, answer in
            answer(.json(member.versions.json))
        },
        HTTPRoute(path: "/metrics", isForProbes: true) { member, _, answer in
            answer(member.metrics())
        },
        HTTPRoute(path: "/debug/vars", isForProbes: false) { member, _, answer in
            answer(member.variables())
        },
        HTTPRoute(path: "/health", isForProbes: true) { $0.checkHealth($1, $2) },
        HTTPRoute(path: "/livez/", isForProbes: true) { $0.checkLiveness($1, $2) },
        HTTPRoute(path: "/readyz/", isForProbes: true) { $0.checkReadiness($1, $2) },
    ]

    /// Has a request answered by the one of `routes` that it is for.
    static func serve(
        _ request: HTTPRequest,
        _ reply: HTTPReply,
        of routes: [HTTPRoute],
        by member: Member
    ) -> any HTTPReader {
        BodilessReader {
            guard let route = routes.first(where: { $0.takes(request.path) }) else {
                return reply.send(.notFound)
            }
            guard request.method == .GET else { return reply.send(.methodNotAllowed("GET")) }
            route.answer(member, request, reply.send)
        }
    }

    private func takes(_ path: String) -> Bool {
        self.path.hasSuffix("/") ? "\(path)/".hasPrefix(self.path) : path == self.path
    }
}
