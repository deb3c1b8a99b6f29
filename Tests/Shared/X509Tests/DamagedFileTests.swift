import Platform
import Synchronization
import TLS
import TestSupport
import Testing
import X509Support

@Suite struct DamagedFileTests {
    private static let root = Draft.sign(Draft.certificate("root", by: "root", [Draft.authority]))
    private static let malformed = Draft.sign(
        Draft.certificate("twice", by: "twice", [Draft.authority, Draft.authority])
    )

    @Test(arguments: [
        (Self.root.pem().replacing("MI", with: "M!"), "a PEM block is damaged"),
        (String(Self.root.pem().dropLast(40)) + "\n", "a PEM block is damaged"),
        (
            Self.malformed.pem(),
            "the certificate in block 1 is malformed: an extension occurs twice"
        ),
        ("a comment\n" + Draft.privateKey.pem("PRIVATE KEY"), ""),
    ])
    func `a CA that is skipped is reported once for each version of its file`(
        first: String,
        flaw: String
    ) throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/ca.crt"
        let warnings = Mutex<[String]>([])
        try Files.writeAtomically(Array((first + Self.root.pem()).utf8), to: path)
        let context = try TLSContext(TLSSettings(authorities: path)) { event in
            if case .skipped(let error) = event { warnings.withLock { $0.append("\(error)") } }
        }
        let expected = flaw.isEmpty ? [] : ["\(path): \(flaw)"]
        #expect(warnings.withLock { $0 } == expected)
        try Files.writeAtomically(Array((first + Self.root.pem() + "\n").utf8), to: path)
        for _ in 0..<2 { _ = try TLSHandler(serving: context, protocols: []) }
        #expect(warnings.withLock { $0 } == expected + expected)
        withExtendedLifetime(directory) {}
    }
}
