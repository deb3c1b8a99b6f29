import TLS
import Testing
import X509Support

@Suite struct ChainTests {
    private static let root = Draft.sign(Draft.certificate("root", by: "root", [Draft.authority]))

    /// Verifies a leaf that is sent with copies of its issuer, which differ in their serial numbers.
    private static func verify(
        leaf: [ASN1],
        issuers count: UInt8,
        by top: String = "root",
        key: ASN1 = Draft.publicKey,
        permitting domains: [String] = ["test"]
    ) throws -> (refusal: String?, work: VerificationWork) {
        let extensions = [
            Draft.authority, Draft.nameConstraints(permitted: domains.map(ASN1.dnsName)),
        ]
        let drafts =
            [Draft.certificate("leaf", by: "middle", leaf)]
            + (1...count).map {
                Draft.certificate("middle", by: top, serial: $0, key: key, extensions)
            }
        return try Inspection.verify(
            client: drafts.map { Draft.sign($0).der },
            authorities: Array(Self.root.pem().utf8)
        )
    }

    private static func names(_ count: Int, last: String = "last.test") -> [ASN1] {
        let names = (1..<count).map { "n\($0).test" } + [last]
        return [Draft.alternativeNames(names.map(ASN1.dnsName))]
    }

    @Test func `the name constraints of an untrusted chain are not evaluated`() throws {
        let (refusal, work) = try Self.verify(leaf: Self.names(50), issuers: 120, by: "stranger")
        #expect(refusal?.contains("needs more than 100 signature checks") == true)
        #expect(work.signatureChecks == 100 && work.constrainedNames == 0 && work.comparisons == 0)
    }

    @Test func `the name constraints of a trusted chain are evaluated once`() throws {
        let (refusal, work) = try Self.verify(leaf: Self.names(50), issuers: 3)
        #expect(refusal == nil)
        // The subject is a name too.
        #expect(work.signatureChecks == 2 && work.constrainedNames == 51 && work.comparisons == 50)
    }

    @Test func `all chains share one limit of comparisons`() throws {
        let (refusal, work) = try Self.verify(
            leaf: Self.names(500, last: "other"),
            issuers: 4,
            permitting: Array(repeating: "test", count: 200)
        )
        #expect(refusal?.contains(#"constraints that do not allow "other""#) == true)
        #expect(work.comparisons == 250_000)
    }

    @Test func `names of an unconstrained type count against a limit too`() throws {
        let addresses = Array(repeating: ASN1(0x87, bytes: [127, 0, 0, 1]), count: 6_000)
        let leaf = [Draft.alternativeNames(addresses + [.dnsName("other")])]
        let (refusal, work) = try Self.verify(leaf: leaf, issuers: 45)
        #expect(refusal != nil && work.constrainedNames == 250_000)
    }

    /// The key has not signed the leaf, so a signature check would end in "the wrong CA".
    @Test func `an issuer's DSA key is refused before its signature is checked`() throws {
        let key = ASN1.sequence(
            .sequence(
                .identifier(0x2A, 0x86, 0x48, 0xCE, 0x38, 4, 1),
                .sequence(.integer(23), .integer(11), .integer(4))
            ),
            ASN1(3, bytes: [0] + ASN1.integer(8).der)
        )
        let refusal = try Self.verify(leaf: Self.names(1), issuers: 1, key: key).refusal
        #expect(refusal?.contains("which has a weak or unsupported type of key") == true)
    }

    @Test func `a key on a binary curve makes a certificate malformed`() throws {
        let sect571k1 = ASN1.identifier(0x2B, 0x81, 4, 0, 38)
        let key = ASN1.sequence(
            .sequence(.identifier(0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1), sect571k1),
            ASN1(3, bytes: [0, 2] + [UInt8](repeating: 0, count: 72))
        )
        let (refusal, work) = try Self.verify(leaf: Self.names(1), issuers: 1, key: key)
        #expect(refusal?.hasSuffix("is malformed: its elliptic curve is not supported") == true)
        #expect(work.signatureChecks == 0)
    }
}
