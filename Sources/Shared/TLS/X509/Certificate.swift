/// An X.509 certificate that is well formed by the rules of Go's `crypto/x509`.
final class Certificate: Sendable {
    struct Malformed: Error {
        let reason: String
    }

    let encoding: [UInt8]
    let library: LibraryCertificate
    /// 1, 2 or 3.
    let version: Int
    /// The serial number without its sign, by which etcd looks it up in a revocation list.
    let serialMagnitude: [UInt8]
    let issuer: DistinguishedName
    let subject: DistinguishedName
    /// In seconds since 1970; both ends are included.
    let validity: (start: Int, end: Int)
    let publicKey: PublicKeyInfo
    let extensions: Extensions
    let hasAllowedSignature: Bool

    /// Throws `Malformed`, or `DER.Invalid` if the bytes are no certificate at all.
    private init(parsing encoding: [UInt8], _ decoded: LibraryCertificate?) throws {
        var whole = DER(encoding[...])
        var outer = try whole.enter()
        var fields = try outer.enter()
        let algorithm = try outer.element(DER.Tag.sequence).content
        _ = try outer.bitString()
        try DER.require(whole.isEmpty)
        let version = try Self.parsing("version") { try Self.version(from: &fields) }
        self.serialMagnitude = try Self.parsing("serial number") { try fields.magnitude() }
        try Self.parsing("signature algorithm") {
            try DER.require(fields.element(DER.Tag.sequence).content == algorithm)
        }
        self.issuer = try Self.parsing("issuer") { try DistinguishedName(from: &fields) }
        self.validity = try Self.parsing("validity") {
            var times = try fields.enter()
            return (try times.time(), try times.time())
        }
        self.subject = try Self.parsing("subject") { try DistinguishedName(from: &fields) }
        let publicKey = try Self.parsing("public key") { try PublicKeyInfo(from: &fields) }
        self.extensions = try Self.parsing("list of extensions") {
            // Go ignores the extensions of earlier versions.
            guard version == 3 else { return try Extensions(DER([])) }
            for uniqueID: UInt8 in [1, 2] {
                _ = try fields.enterIfPresent(DER.Tag.primitive(uniqueID))
            }
            var wrapper = try fields.enterIfPresent(DER.Tag.constructed(3))
            return try Extensions(wrapper?.enter() ?? DER([]))
        }
        guard let library = decoded ?? LibraryCertificate(encoding) else { throw DER.Invalid() }
        try Self.parsing("public key") {
            try DER.require(!publicKey.isCommon || library.key != nil)
        }
        (self.encoding, self.library) = (encoding, library)
        (self.version, self.publicKey) = (version, publicKey)
        self.hasAllowedSignature = SignatureAlgorithm.isAllowed(algorithm)
    }

    /// Parses a certificate; `decoded` is OpenSSL's form of the same bytes, if that exists already.
    static func parse(
        _ encoding: [UInt8],
        decoded: LibraryCertificate? = nil
    ) throws(Malformed) -> Certificate {
        do {
            return try Certificate(parsing: encoding, decoded)
        } catch {
            throw error as? Malformed ?? Malformed(reason: "its encoding is invalid")
        }
    }

    /// Names the part in which an encoding is invalid.
    static func parsing<Value>(
        _ part: @autoclosure () -> String,
        _ read: () throws -> Value
    ) throws -> Value {
        do {
            return try read()
        } catch is DER.Invalid {
            throw Malformed(reason: "its \(part()) is invalid")
        }
    }

    private static func version(from fields: inout DER) throws -> Int {
        guard var wrapper = try fields.enterIfPresent(DER.Tag.constructed(0)) else { return 1 }
        let number = try wrapper.integer()
        try DER.require((0...2).contains(number))
        return number + 1
    }
}
