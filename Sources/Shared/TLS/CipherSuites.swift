import COpenSSL

/// Cipher suites by the names that Go gives them, which are IANA's but for two.
package enum CipherSuites {
    private static let preferred =
        ["128_GCM_SHA256", "256_GCM_SHA384"].flatMap { Self.ephemeral("AES_\($0)") }
        + Self.ephemeral("CHACHA20_POLY1305_SHA256")
        + ["128_CBC_SHA", "256_CBC_SHA"].flatMap { Self.ephemeral("AES_\($0)") }

    private static let onRequest =
        Self.ephemeral("AES_128_CBC_SHA256") + Self.ephemeral("CHACHA20_POLY1305")
        + ["128_GCM_SHA256", "256_GCM_SHA384", "128_CBC_SHA", "256_CBC_SHA", "128_CBC_SHA256"]
        .map { "TLS_RSA_WITH_AES_\($0)" }

    /// The suites of TLS 1.3, which are always on, and the broken ones, which never are.
    private static let idle =
        Self.ephemeral("RC4_128_SHA") + [
            "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_RSA_WITH_RC4_128_SHA", "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
        ]

    private static func ephemeral(_ cipher: String) -> [String] {
        ["TLS_ECDHE_ECDSA_WITH_\(cipher)", "TLS_ECDHE_RSA_WITH_\(cipher)"]
    }

    /// OpenSSL's list for TLS 1.2; empty when the names leave that version nothing.
    package static func list(_ names: [String]) throws(TLSError) -> String {
        let usable = Self.preferred + Self.onRequest
        if let odd = names.first(where: { !usable.contains($0) && !Self.idle.contains($0) }) {
            throw TLSError("unexpected TLS cipher suite \"\(odd)\"")
        }
        return usable.filter((names.isEmpty ? Self.preferred : names).contains)
            .map {
                String(cString: OPENSSL_cipher_name($0.hasSuffix("1305") ? "\($0)_SHA256" : $0))
            }
            .joined(separator: ":")
    }
}
