import Access
import Basics

/// JSON Web Tokens with etcd's claims: `username`, `revision` and `exp`.
struct SignedTokens: Sendable {
    typealias Claims = (principal: Principal, end: Double)

    private let key: SigningKey
    private let lifeSeconds: Double

    init(_ signing: LoginConfiguration.Signing) throws(ProgramError) {
        self.key = try SigningKey(signing)
        self.lifeSeconds = Double(signing.life) / 1e9
    }

    /// Nil where only the public key is at hand; `now` is in seconds since the epoch.
    func token(for principal: Principal, at now: Double) -> String? {
        guard self.key.canSign else { return nil }
        var (header, claims) = (JSONWriter(), JSONWriter())
        header.object {
            $0.member("alg", self.key.method)
            $0.member("typ", "JWT")
        }
        claims.object {
            $0.name("exp")
            $0.int64(Int64(now + self.lifeSeconds))
            $0.name("revision")
            $0.uint64(principal.revision)
            $0.member("username", principal.name)
        }
        let text = "\(Self.encode(header.bytes)).\(Self.encode(claims.bytes))"
        return self.key.sign(Array(text.utf8)).map { "\(text).\(Self.encode($0))" }
    }

    /// The signature is checked by the configured method, whichever the token names, and before anything is read.
    func read(_ token: String) -> Claims? {
        let parts = token.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3, let signature = Base64.decode(Array(parts[2]), .lenient),
            self.key.verify(signature, of: Array(token.utf8.dropLast(parts[2].count + 1))),
            let text = Base64.decode(Array(parts[1]), .lenient)
        else { return nil }
        var claims: Claims = (Principal(), .infinity)
        var reader = JSONReader(text)
        do throws(JSONError) {
            try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
                switch name {
                case "username": claims.principal.name = try reader.string()
                case "revision": claims.principal.revision = try reader.uint64()
                case "exp": claims.end = Double(try reader.number()) ?? 0
                default: try reader.skip()
                }
            }
        } catch { return nil }
        return claims.principal.name.isEmpty ? nil : claims
    }

    private static func encode(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        Base64.append(bytes.span, to: &text, padded: false)
        return String(decoding: text, as: UTF8.self).replacing("+", with: "-").replacing(
            "/",
            with: "_"
        )
    }
}
