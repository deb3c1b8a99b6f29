import Basics
import EtcdClient
import HTTP
import PeerTransport
import StoreBasics

/// Requests of API v2, to one endpoint after the other.
struct V2Client: Sendable {
    static let noSync = Option(
        "no-sync",
        .boolean,
        "Ignored: only the given endpoints are used."
    )

    /// A name of a query or a form, and its value; left out when that is nil.
    typealias Field = (name: String, value: [UInt8]?)

    struct Reply {
        let status: Int
        let json: JSONText
        /// The store's index when the request came.
        let index: String
    }

    let connection: Connection
    private let isTelling: Bool

    init(_ invocation: Invocation, _ connection: Connection? = nil) throws {
        self.connection = try connection ?? Connection(invocation)
        self.isTelling = invocation.isOn(.debug)
    }

    /// Asks about a key.
    ///
    /// - Throws: The store's error, or that none answered.
    func key(
        _ method: String,
        _ key: [UInt8],
        query: [Field] = [],
        form: [Field] = [],
        timeout: Duration? = nil
    ) async throws -> Reply {
        let path = "/v2/keys" + Self.canonical(key).map { "/" + Self.escaped($0) }.joined()
        let reply = try await self.ask(
            method,
            path + (key.last == UInt8(ascii: "/") || path == "/v2/keys" ? "/" : "") + "?"
                + Self.encoded(query),
            body: Self.encoded(form),
            as: "application/x-www-form-urlencoded",
            timeout: timeout
        )
        guard reply.status >= 300 else { return reply }
        let error = reply.json
        throw Failure(
            v2: "\(error["errorCode"].whole): \(error["message"].text) (\(error["cause"].text))"
                + " [\(error["index"].whole)]",
            .refused
        )
    }

    /// Asks about members, users or roles; `parts` are the path behind `/v2`.
    @discardableResult
    func resource(
        _ method: String,
        _ parts: String...,
        json: JSONText? = nil,
        timeout: Duration? = nil
    ) async throws -> JSONText {
        let path = "/v2" + parts.map { "/" + Self.escaped($0.utf8) }.joined()
        let reply = try await self.ask(
            method,
            path,
            body: json?.compact() ?? "",
            as: "application/json",
            timeout: timeout
        )
        guard reply.status >= 300 else { return reply.json }
        let message = reply.json["message"].text
        throw Failure(bare: message.isEmpty ? "unexpected status code \(reply.status)" : message)
    }

    /// The names in a path, with `.` and `..` worked out: no key leads out of `/v2/keys`.
    static func canonical(_ path: [UInt8]) -> [ArraySlice<UInt8>] {
        path.split(separator: UInt8(ascii: "/")).reduce(into: []) { names, name in
            if name.elementsEqual("..".utf8) {
                _ = names.popLast()
            } else if !name.elementsEqual(".".utf8) {
                names.append(name)
            }
        }
    }

    private func ask(
        _ method: String,
        _ path: String,
        body: String,
        as type: String,
        timeout: Duration? = nil
    ) async throws -> Reply {
        var headers = body.isEmpty ? [] : [(name: "Content-Type", value: type)]
        if let user = self.connection.options.credentials {
            var text = Array("Basic ".utf8)
            let secret = Array("\(user.name):\(user.password)".utf8)
            Base64.append(secret.span, to: &text)
            headers.append(("Authorization", text.text))
        }
        var causes: [String] = []
        for endpoint in self.connection.endpoints {
            if self.isTelling {
                Console.note(
                    "cURL Command: curl -X \(method) '\(try self.connection.endpoint(endpoint))\(path)'"
                )
            }
            do {
                let response = try await self.connection.send(
                    method,
                    to: endpoint,
                    path: path,
                    headers: headers,
                    body: Array(body.utf8),
                    timeout: timeout
                )
                return try Self.reply(response, from: endpoint)
            } catch let error as HTTPError {
                // A write that was sent may have been done, and is not done twice.
                guard error.isUnsent || method == "GET" else {
                    throw Failure(
                        v2: "\(endpoint): \(error.reason); the request may have taken effect",
                        .refused
                    )
                }
                causes.append("error #\(causes.count): \(endpoint): \(error.reason)")
            }
        }
        let sentence = "client: etcd cluster is unavailable or misconfigured"
        throw Failure(v2: ([sentence] + causes).joined(separator: "; "), .badConnection)
    }

    private static func reply(
        _ response: HTTPResponse,
        from endpoint: String
    ) throws(Failure) -> Reply {
        guard let json = response.body.isEmpty ? .null : JSONText(reading: response.body) else {
            let said = response.body.prefix(200).map(\.self).text.trimmed
            throw Failure(
                v2: response.status == 404
                    ? "\(endpoint) does not serve API v2; start the member with --enable-v2"
                    : "\(endpoint) returned \(response.status) \(GoValue.quoted(said))",
                .refused
            )
        }
        return Reply(
            status: response.status,
            json: json,
            index: response.header("X-Etcd-Index") ?? "0"
        )
    }

    private static func encoded(_ fields: [Field]) -> String {
        fields.compactMap { name, value in value.map { "\(name)=\(self.escaped($0))" } }.joined(
            separator: "&"
        )
    }

    private static func escaped(_ bytes: some Sequence<UInt8>) -> String {
        bytes.map { byte in
            let mark = Character(Unicode.Scalar(byte))
            let isPlain = mark.isASCII && (mark.isLetter || mark.isNumber || "-_.~".contains(mark))
            return isPlain ? String(mark) : "%" + GoValue.hex(byte, digits: 2)
        }.joined()
    }
}

extension Invocation {
    /// An option as a field of a request, left out when it is zero, false or empty.
    func field(_ name: String, _ option: Option) -> V2Client.Field {
        switch option.kind {
        case .boolean: (name, self.isOn(option) ? Array("true".utf8) : nil)
        case .integer:
            // The store refuses a negative one; left out, a condition would be none.
            (name, self.integer(option) != 0 ? Array("\(self.integer(option))".utf8) : nil)
        default: (name, self.bytes(option).isEmpty ? nil : self.bytes(option))
        }
    }
}
