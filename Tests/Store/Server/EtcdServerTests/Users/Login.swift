import EtcdAPI
import EtcdClient
import TestSupport

/// Somebody at one member's gateway.
struct Login {
    let member: EtcdMember
    var token: String?

    /// The flags that make passwords cheap.
    static let flags = ["--bcrypt-cost=4"]

    /// Makes root, and `u` who may read and write below `a`, and enables authentication; passwords are `NAME!`.
    static func secure(_ member: EtcdMember) async throws {
        for command in [
            "user add root:root!", "user grant-role root root", "user add u:u!", "role add r",
            "role grant-permission r readwrite a --prefix", "user grant-role u r", "role add root",
            "auth enable",
        ] {
            try await member.etcdctl.run(command.split(separator: " ").map(String.init))
        }
    }

    init(_ member: EtcdMember, token: String? = nil) {
        self.member = member
        self.token = token
    }

    init(_ member: EtcdMember, as name: String, password: String? = nil) throws {
        let body = #"{"name":"\#(name)","password":"\#(password ?? name + "!")"}"#
        let answer = askHTTP(member.clientPort, "POST /v3/auth/authenticate", body: body.utf8)
        guard let token = answer.firstMatch(of: /"token":\s*"([^"]+)"/)?.1 else {
            throw FixtureError(answer)
        }
        self.init(member, token: String(token))
    }

    func at(_ other: EtcdMember) -> Login { Login(other, token: self.token) }

    /// "ok", or the words of the refusal.
    func post(_ path: String, _ body: String = "{}") -> String {
        let answer = askHTTP(
            self.member.clientPort,
            "POST /v3/\(path)",
            headers: self.token.map { "Authorization: \($0)\r\n" } ?? "",
            body: body.utf8
        )
        let words = answer.firstMatch(of: /"message":\s*"(?:etcdserver: )?([^"]*)"/)?.1
        return words.map(String.init) ?? (answer.hasPrefix("200 ") ? "ok" : answer)
    }

    /// Puts the key `a`, or `b`.
    func put(a isA: Bool = true) -> String {
        self.post("kv/put", #"{"key":"\#(isA ? "YQ==" : "Yg==")"}"#)
    }

    func asking<Answer: Sendable>(
        _ body: (EtcdClient) async throws -> Answer
    ) async throws -> Answer {
        try await self.member.asking(token: self.token, body)
    }
}
