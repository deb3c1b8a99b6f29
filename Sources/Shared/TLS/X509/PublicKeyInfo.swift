/// A certificate's public key, as far as its form is restricted.
///
/// OpenSSL decodes the key itself.
struct PublicKeyInfo {
    let bits: DER.Bytes
    /// Whether Go implements its type and curve.
    private(set) var isCommon = false
    /// Whether it is common, or one of the other kinds that docs/store/tls.md lists.
    private(set) var isAllowed = false
    /// Zero for other types.
    private(set) var rsaBitCount = 0
    /// False for an RSA exponent that is 1, even, or longer than 31 bits.
    private(set) var canVerify = true

    static let rsa: DER.Bytes = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 1]
    static let ellipticCurve: DER.Bytes = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1]
    static let rsaPSS: DER.Bytes = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 1, 10]
    static let ed25519: DER.Bytes = [0x2B, 0x65, 0x70]
    static let ed448: DER.Bytes = [0x2B, 0x65, 0x71]
    /// P-224, P-256, P-384 and P-521.
    private static let curves: [DER.Bytes] = [
        [0x2B, 0x81, 4, 0, 33], [0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7], [0x2B, 0x81, 4, 0, 34],
        [0x2B, 0x81, 4, 0, 35],
    ]
    /// secp256k1, brainpoolP256r1, brainpoolP384r1 and brainpoolP512r1.
    private static let otherCurves: [DER.Bytes] = [
        [0x2B, 0x81, 4, 0, 10], [0x2B, 0x24, 3, 3, 2, 8, 1, 1, 7],
        [0x2B, 0x24, 3, 3, 2, 8, 1, 1, 11], [0x2B, 0x24, 3, 3, 2, 8, 1, 1, 13],
    ]

    init(from reader: inout DER) throws {
        var fields = try reader.enter()
        var algorithm = try fields.enter()
        let type = try algorithm.objectIdentifier()
        self.bits = try fields.bitString()
        if type == Self.rsa || type == Self.rsaPSS {
            self.isCommon = type == Self.rsa
            try DER.require(!self.isCommon || algorithm.rest == [5, 0])
            var key = DER(self.bits)
            var numbers = try key.enter()
            let (modulus, exponent) = (try numbers.bigInteger(), try numbers.integer())
            let first = modulus[modulus.startIndex]
            try DER.require(first < 0x80 && modulus != [0] && exponent > 0)
            self.rsaBitCount = modulus.count * 8 - first.leadingZeroBitCount
            self.isAllowed = self.isCommon || self.rsaBitCount >= 2048
            self.canVerify = (3..<1 << 31).contains(exponent) && !exponent.isMultiple(of: 2)
        } else if type == Self.ellipticCurve {
            let curve = try algorithm.objectIdentifier()
            self.isCommon = Self.curves.contains(curve)
            self.isAllowed = self.isCommon || Self.otherCurves.contains(curve)
            // Go cannot parse such a certificate, although it can parse one with an unknown type of key.
            guard self.isAllowed else {
                throw Certificate.Malformed(reason: "its elliptic curve is not supported")
            }
            // A point is compressed or not (RFC 5480 §2.2).
            try DER.require((2...4).contains(self.bits.first ?? 0))
        } else if type == Self.ed25519 {
            (self.isCommon, self.isAllowed) = (true, true)
            try DER.require(algorithm.isEmpty && self.bits.count == 32)
        } else {
            self.isAllowed = type == Self.ed448
        }
    }
}
