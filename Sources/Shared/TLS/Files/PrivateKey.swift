import COpenSSL

/// A private key in PKCS #1, PKCS #8 or SEC 1.
///
/// As in Go, the content decides and the PEM label does not.
final class PrivateKey: @unchecked Sendable {
    let pointer: OpaquePointer

    /// Reads the first key of a file.
    init(_ content: [UInt8], _ path: String) throws(TLSError) {
        let block = PEM(content).blocks.first { " \($0.label)".hasSuffix(" PRIVATE KEY") }
        let pointer = block.flatMap { try? Self.normalized($0.bytes[...]) }?
            .withUnsafeBufferPointer { bytes in
                var cursor = bytes.baseAddress
                return d2i_AutoPrivateKey(nil, &cursor, bytes.count)
            }
        ERR_clear_error()
        guard let pointer else {
            throw TLSError("\(path) contains no unencrypted PEM private key")
        }
        self.pointer = pointer
    }

    deinit { EVP_PKEY_free(self.pointer) }

    /// Removes the fields that Go ignores and adds those that it can do without, for OpenSSL is stricter.
    private static func normalized(_ encoding: DER.Bytes, isWrapped: Bool = false) throws -> [UInt8]
    {
        var reader = DER(encoding)
        let fields = try reader.enter().all { try $0.element() }
        try DER.require(fields.count >= 2)
        var kept = fields.map { Array($0.encoding) }
        switch fields[1].tag {
        case DER.Tag.sequence:
            // PKCS #8: version, algorithm and key. Version 2 appends the public key.
            try DER.require(!isWrapped && fields.count >= 3 && fields[2].tag == DER.Tag.octetString)
            var algorithm = DER(fields[1].content)
            let type = try algorithm.objectIdentifier()
            if type == PublicKeyInfo.rsa || type == PublicKeyInfo.ellipticCurve {
                let inner = try Self.normalized(fields[2].content, isWrapped: true)
                kept[2] = DER.encode(DER.Tag.octetString, inner)
            }
            kept = [DER.encode(DER.Tag.integer, [0]), kept[1], kept[2]]
        case DER.Tag.octetString:
            // SEC 1: without the public key, OpenSSL derives it.
            kept = fields.filter { $0.tag != DER.Tag.constructed(1) }.map { Array($0.encoding) }
        default:
            // PKCS #1: OpenSSL notices that the three CRT values are wrong, and signs without them.
            if fields.count == 6 {
                kept += repeatElement(DER.encode(DER.Tag.integer, [1]), count: 3)
            }
        }
        return DER.encode(DER.Tag.sequence, Array(kept.joined()))
    }
}
