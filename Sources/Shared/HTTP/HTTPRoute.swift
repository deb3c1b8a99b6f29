package import NIOHTTP1

/// The way back for one response: used once, on the connection's loop, and lost if that is gone.
package typealias HTTPAnswer = (HTTPResponse) -> Void

/// A path that its owner answers with one response, at once or soon.
package struct HTTPRoute<Owner>: Sendable {
    package typealias Serving = @Sendable (Owner, HTTPRequest, @escaping HTTPAnswer) -> Void

    private let method: HTTPMethod
    /// One that ends with a slash stands for all below it, and for itself without the slash.
    private let path: String
    private let serving: Serving

    package init(_ method: HTTPMethod, _ path: String, _ serving: @escaping Serving) {
        self.method = method
        self.path = path
        self.serving = serving
    }

    /// Has a request answered by the first of `routes` that it is for.
    package static func serve(
        _ request: HTTPRequest,
        of routes: [Self],
        by owner: Owner,
        _ answer: @escaping HTTPAnswer
    ) {
        guard let route = routes.first(where: { $0.takes(request.path) }) else {
            return answer(.notFound)
        }
        // The connection drops the body of a response to HEAD.
        guard (request.method == .HEAD ? .GET : request.method) == route.method else {
            return answer(.methodNotAllowed(route.method.rawValue))
        }
        var request = request
        request.parameter = String(request.path.dropFirst(route.path.count))
        route.serving(owner, request, answer)
    }

    private func takes(_ path: String) -> Bool {
        self.path.hasSuffix("/") ? "\(path)/".hasPrefix(self.path) : path == self.path
    }
}
