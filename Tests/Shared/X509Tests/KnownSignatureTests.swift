import Glibc
import Platform
import TLS
import TestSupport
import Testing
import X509Support

@Suite struct KnownSignatureTests {
    /// A server whose files can be replaced.
    private final class Server {
        private let directory: TemporaryDirectory
        private let context: TLSContext

        init() throws {
            let directory = try TemporaryDirectory()
            var settings = TLSSettings(authorities: "\(directory.path)/ca")
            settings.revocations = "\(directory.path)/crl"
            try Files.writeAtomically(authority("root"), to: "\(directory.path)/ca")
            try Files.writeAtomically(revocations([]), to: "\(directory.path)/crl")
            (self.directory, self.context) = (directory, try TLSContext(settings))
        }

        func replace(_ file: String, with content: [UInt8]) throws {
            try Files.writeAtomically(content, to: "\(self.directory.path)/\(file)")
        }

        /// The reason for a refusal, or how many signatures were known and how many computed.
        func judge(_ chain: ASN1...) throws -> String {
            let (refusal, work) = try Inspection.verify(client: chain.map(\.der), at: self.context)
            let computed = work.signatureChecks - work.knownSignatures
            return refusal ?? "\(work.knownSignatures) known, \(computed) computed"
        }
    }

    private let server: Server
    private let client = leaf("client")

    init() throws {
        self.server = try Server()
        try #require(try self.server.judge(self.client) == "0 known, 1 computed")
    }

    @Test func `the signatures of an accepted chain are computed once`() throws {
        let (far, middle) = (leaf("far", by: "middle"), intermediate("middle", by: "root"))
        #expect(try self.server.judge(self.client) == "1 known, 0 computed")
        #expect(try self.server.judge(far, middle) == "0 known, 2 computed")
        #expect(try self.server.judge(far, middle) == "2 known, 0 computed")
        #expect(try self.server.judge(far).contains("is from the wrong CA"))
    }

    @Test func `a known certificate with another signature or content is refused`() throws {
        var (otherSignature, otherSerial) = (self.client, self.client)
        otherSignature.children[2].bytes[9] ^= 1
        otherSerial.children[0].children[1] = .integer(2)
        for changed in [otherSignature, otherSignature, otherSerial] {
            #expect(try self.server.judge(changed).contains("is from the wrong CA"))
        }
    }

    @Test func `a signature is known only for the issuer that made it`() throws {
        let far = leaf("far", by: "middle")
        var key = Draft.publicKey
        key.children[1].bytes[9] ^= 1
        let namesake = intermediate("middle", by: "root", key: key)
        try #require(try self.server.judge(far, intermediate("middle", by: "root")).hasPrefix("0"))
        #expect(try self.server.judge(far, namesake).contains("is from the wrong CA"))
    }

    @Test func `the signatures of a refused chain are not kept`() throws {
        let (far, middle) = (leaf("far", by: "middle"), intermediate("middle", by: "upper"))
        let upper = intermediate("upper", by: "root")
        #expect(try self.server.judge(far, middle).contains("is from the wrong CA"))
        #expect(try self.server.judge(far, middle, upper) == "0 known, 3 computed")
    }

    @Test func `a new CA file counts from the next handshake, and nothing is known then`() throws {
        try self.server.replace("ca", with: authority("other"))
        #expect(try self.server.judge(self.client).contains("is from the wrong CA"))
        try self.server.replace("ca", with: authority("root"))
        #expect(try self.server.judge(self.client) == "0 known, 1 computed")
    }

    @Test func `a known certificate is refused as soon as it is revoked`() throws {
        try self.server.replace("crl", with: revocations([1]))
        #expect(try self.server.judge(self.client).contains("is revoked"))
    }

    @Test func `a known certificate is refused as soon as it expires`() async throws {
        var (end, parts) = (time(nil) + 3, tm())
        var text = [UInt8](repeating: 0, count: 16)
        let count = strftime(&text, text.count, "%Y%m%d%H%M%SZ", gmtime_r(&end, &parts))
        var draft = Draft.certificate("brief", by: "root", [])
        draft.children[4].children[1] = ASN1(0x18, bytes: text[..<count])
        #expect(try self.server.judge(Draft.sign(draft)) == "0 known, 1 computed")
        while time(nil) < end { try await Task.sleep(for: .milliseconds(100)) }
        #expect(try self.server.judge(Draft.sign(draft)).contains("expired at"))
    }

    @Test func `at most 1,024 signatures are kept`() throws {
        for number in 2...1024 { _ = try self.server.judge(leaf("client \(number)")) }
        #expect(try self.server.judge(self.client) == "1 known, 0 computed")
        _ = try self.server.judge(leaf("one more"))
        #expect(try self.server.judge(self.client) == "0 known, 1 computed")
    }
}

private func leaf(_ name: String, by issuer: String = "root") -> ASN1 {
    Draft.sign(Draft.certificate(name, by: issuer, []))
}

private func intermediate(_ name: String, by issuer: String, key: ASN1 = Draft.publicKey) -> ASN1 {
    Draft.sign(Draft.certificate(name, by: issuer, key: key, [Draft.authority]))
}

private func authority(_ name: String) -> [UInt8] { Array(intermediate(name, by: name).pem().utf8) }

private func revocations(_ serials: [UInt8]) -> [UInt8] {
    Draft.sign(Draft.revocations(by: "root", serials: serials)).der
}
