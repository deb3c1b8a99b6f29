/// The serial numbers in a file of certificate revocation lists (RFC 5280 §5.1).
///
/// As in etcd, the file is trusted: a list's signature, issuer and dates are not checked.
final class Revocations: Sendable {
    let path: String
    private let serials: Set<[UInt8]>

    init(_ path: String, _ content: [UInt8]) throws(TLSError) {
        self.path = path
        let file = PEM(content)
        let lists = file.blocks.filter { $0.label == "X509 CRL" }.map(\.bytes)
        // Skipping a damaged list would accept its revoked certificates.
        guard !file.isDamaged,
            let serials = try? (lists.isEmpty ? [content] : lists).flatMap(Self.serials)
        else { throw TLSError("\(path) contains no valid certificate revocation list") }
        self.serials = Set(serials)
    }

    func contains(_ certificate: Certificate) -> Bool {
        self.serials.contains(certificate.serialMagnitude)
    }

    private static func serials(in encoding: [UInt8]) throws -> [[UInt8]] {
        var whole = DER(encoding[...])
        var outer = try whole.enter()
        var fields = try outer.enter()
        _ = try (outer.enter(), outer.bitString())
        // The version, the signature algorithm, the issuer and one or two dates.
        _ = try (fields.optionalInteger(), fields.enter(), fields.enter(), fields.time())
        _ = try fields.enterIfPresent(DER.Tag.utcTime)
        _ = try fields.enterIfPresent(DER.Tag.generalizedTime)
        let entries = try fields.enterIfPresent(DER.Tag.sequence) ?? DER([])
        _ = try fields.enterIfPresent(DER.Tag.constructed(0))
        try DER.require(fields.isEmpty)
        return try entries.all { list in
            var entry = try list.enter()
            return try entry.magnitude()
        }
    }
}
