/// The algorithms with which a certificate may be signed.
///
/// docs/store/tls.md lists those that Go lacks.
enum SignatureAlgorithm {
    private static let pkcs1: DER.Bytes = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1]
    private static let ecdsaWithSHA2: DER.Bytes = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 4, 3]
    private static let nistHashes: DER.Bytes = [0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2]
    private static let nistSignatures: DER.Bytes = [0x60, 0x86, 0x48, 1, 0x65, 3, 4, 3]

    /// Whether the content of an AlgorithmIdentifier names one of them.
    static func isAllowed(_ identifier: DER.Bytes) -> Bool {
        var fields = DER(identifier)
        guard let type = try? fields.objectIdentifier(), let last = type.last else { return false }
        if type == PublicKeyInfo.ed25519 || type == PublicKeyInfo.ed448 { return true }
        if type == PublicKeyInfo.rsaPSS { return (try? Self.isAllowedPSS(fields.enter())) ?? false }
        // RSA and ECDSA, each with SHA-2 and SHA-3 of 224 to 512 bits.
        let family = type.dropLast()
        return family == Self.pkcs1 && (11...14).contains(last)
            || family == Self.ecdsaWithSHA2 && (1...4).contains(last)
            || family == Self.nistSignatures && (9...16).contains(last)
    }

    /// The message and MGF1 must use the same hash, and not the default, SHA-1 (RFC 4055 §3.1).
    private static func isAllowedPSS(_ parameters: DER) throws -> Bool {
        var parameters = parameters
        var hashField = try parameters.enter(DER.Tag.constructed(0))
        var maskField = try parameters.enter(DER.Tag.constructed(1))
        var mask = try maskField.enter()
        guard try mask.objectIdentifier() == Self.pkcs1 + [8] else { return false }
        var (hash, maskHash) = (try hashField.enter(), try mask.enter())
        let (type, maskType) = (try hash.objectIdentifier(), try maskHash.objectIdentifier())
        let allowed: [UInt8] = [1, 2, 3, 4, 7, 8, 9, 10]
        return type == maskType && allowed.contains { type == Self.nistHashes + [$0] }
    }
}
