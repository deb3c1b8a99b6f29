import COpenSSL

/// Certificates and CRLs before they are signed.
///
/// All use one Ed25519 key, so their bytes are the same in every run.
package enum Draft {
    private static let secret = [UInt8](repeating: 7, count: 32)
    private static let algorithm = ASN1.sequence(.identifier(0x2B, 0x65, 0x70))
    private static let start = ASN1(0x17, bytes: "200101000000Z".utf8)
    private static let end = ASN1(0x18, bytes: "99991231235959Z".utf8)

    /// In PKCS #8.
    package static let privateKey = ASN1.sequence(
        .integer(0),
        Self.algorithm,
        ASN1(4, [ASN1(4, bytes: Self.secret)])
    )

    package static let publicKey: ASN1 = Self.withKey { key in
        var (bytes, count) = ([UInt8](repeating: 0, count: 32), 32)
        EVP_PKEY_get_raw_public_key(key, &bytes, &count)
        return ASN1.sequence(Self.algorithm, ASN1(3, bytes: [0] + bytes))
    }

    /// The basic constraints of a CA.
    package static let authority = Self.extension(19, .sequence(ASN1(1, bytes: [0xFF])))

    /// An extension with the identifier 2.5.29.`number`.
    package static func `extension`(_ number: UInt8, _ value: ASN1) -> ASN1 {
        .sequence(.identifier(0x55, 0x1D, number), ASN1(4, [value]))
    }

    package static func alternativeNames(_ names: [ASN1]) -> ASN1 {
        Self.extension(17, ASN1(0x30, names))
    }

    package static func nameConstraints(permitted: [ASN1], excluded: [ASN1] = []) -> ASN1 {
        let lists = [
            ASN1(0xA0, permitted.map { ASN1.sequence($0) }),
            ASN1(0xA1, excluded.map { ASN1.sequence($0) }),
        ]
        return Self.extension(30, ASN1(0x30, lists.filter { !$0.children.isEmpty }))
    }

    package static func certificate(
        _ subject: String,
        by issuer: String,
        serial: UInt8 = 1,
        key: ASN1 = Draft.publicKey,
        _ extensions: [ASN1]
    ) -> ASN1 {
        .sequence(
            ASN1(0xA0, [.integer(2)]),
            .integer(serial),
            Self.algorithm,
            .distinguishedName(issuer),
            .sequence(Self.start, Self.end),
            .distinguishedName(subject),
            key,
            ASN1(0xA3, [ASN1(0x30, extensions)])
        )
    }

    package static func revocations(by issuer: String, serials: [UInt8]) -> ASN1 {
        .sequence(
            .integer(1),
            Self.algorithm,
            .distinguishedName(issuer),
            Self.start,
            Self.end,
            ASN1(0x30, serials.map { ASN1.sequence(.integer($0), Self.start) })
        )
    }

    package static func sign(_ draft: ASN1) -> ASN1 {
        Self.withKey { key in
            let (context, message) = (EVP_MD_CTX_new(), draft.der)
            defer { EVP_MD_CTX_free(context) }
            var (signature, count) = ([UInt8](repeating: 0, count: 64), 64)
            EVP_DigestSignInit(context, nil, nil, nil, key)
            let result = EVP_DigestSign(context, &signature, &count, message, message.count)
            precondition(result == 1, "EVP_DigestSign returned \(result)")
            return ASN1.sequence(draft, Self.algorithm, ASN1(3, bytes: [0] + signature))
        }
    }

    private static func withKey(_ use: (OpaquePointer?) -> ASN1) -> ASN1 {
        let key = EVP_PKEY_new_raw_private_key(NID_ED25519, nil, Self.secret, Self.secret.count)
        defer { EVP_PKEY_free(key) }
        return use(key)
    }
}
