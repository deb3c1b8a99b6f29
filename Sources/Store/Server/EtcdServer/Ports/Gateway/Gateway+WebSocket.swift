import Basics
import HTTP
import NIOHTTP1

extension HTTPRequest {
    var asksForWebSocket: Bool {
        func lists(_ name: String, _ word: String) -> Bool {
            self.headers[canonicalForm: name].contains { $0.lowercased() == word }
        }
        return self.method == .GET && lists("Upgrade", "websocket")
            && lists("Connection", "upgrade")
    }
}

extension Gateway {
    /// Turns a request into a WebSocket, on which `open` starts the call with the given headers.
    func upgrade(
        _ request: HTTPRequest,
        _ reply: HTTPReply,
        _ open: @escaping (HTTPHeaders, any ResponseWriter) -> any HTTPReader
    ) {
        let mayUseCookie = request.origin.map(self.member.configuration.origins.names) ?? true
        // A browser can set no header but the subprotocols, and adds its cookies for any page.
        let subprotocols = request.headers[canonicalForm: "Sec-WebSocket-Protocol"]
        let isBearer = subprotocols.first == "Bearer"
        var headers = request.headers
        if isBearer, subprotocols.count > 1 {
            headers.replaceOrAdd(name: "Authorization", value: String(subprotocols[1]))
        } else if mayUseCookie, !headers.contains(name: "Authorization"),
            let token = Self.cookie("token", in: headers)
        {
            headers.add(name: "Authorization", value: token)
        }
        reply.upgrade(
            headers: isBearer ? ["Sec-WebSocket-Protocol": "Bearer"] : [:],
            frameBytesMax: self.textBytesMax
        ) { [headers] in open(headers, $0) }
    }

    private static func cookie(_ name: String, in headers: HTTPHeaders) -> String? {
        headers["Cookie"].flatMap { $0.split(separator: ";") }.map { String($0).trimmed }
            .first { $0.hasPrefix("\(name)=") }.map { String($0.dropFirst(name.count + 1)) }
    }
}
