import Basics
import Foundation
import TLS
import TestSupport
import X509Support

extension FuzzTarget {
    /// A chain with one damaged certificate, which is signed again so that the later rules are reached.
    static let certificates = FuzzTarget(name: "certificates") {
        let whole = try Samples.verified()
        return { random in
            var chain = whole
            let place = random.below(chain.count)
            chain[place] =
                random.chance(0.9)
                ? Draft.sign(random.damaged(Samples.drafts[place])) : random.damaged(chain[place])
            var sent = chain.map(\.der)
            if random.chance(0.1) { sent[place] = random.damaged(sent[place]) }
            // OpenSSL decodes what is sent before our parser does, but not what is in a CA file.
            let trusted = chain[2].pem() + (place == 2 ? "" : random.damaged(chain[place]).pem())
            _ = try? Inspection.verify(client: sent, authorities: Array(trusted.utf8))
        }
    }

    static let revocations = FuzzTarget(name: "crl") {
        let chain = try Samples.verified()
        let (sent, trusted) = ([chain[2].der], Array(chain[2].pem().utf8))
        return { random in
            let list = random.damaged(Samples.revocations)
            var content = random.chance(0.7) ? list.der : Array(list.pem("X509 CRL").utf8)
            if random.chance(0.3) { content = random.damaged(content) }
            _ = try? Inspection.verify(client: sent, authorities: trusted, revocations: content)
        }
    }

    /// One file, read as certificates, a key, CAs and CRLs.
    static let pem = FuzzTarget(name: "pem") {
        let directory = try TemporaryDirectory()
        let chain = try Samples.verified().map { $0.pem() }.joined()
        let list = Samples.revocations.pem("X509 CRL")
        return { random in
            let path = "\(directory.path)/all.pem"
            let key = random.chance(0.5) ? Draft.privateKey : random.damaged(Draft.privateKey)
            let text = chain + key.pem(random.pick(["", "RSA ", "EC "]) + "PRIVATE KEY") + list
            let content =
                random.chance(0.5)
                ? Array(random.damaged(text).utf8) : random.damaged(Array(text.utf8))
            try Data(content).write(to: URL(fileURLWithPath: path))
            var settings = TLSSettings()
            switch random.below(4) {
            case 0: settings.pair = .init(certificate: path, key: path)
            case 1: settings.authorities = path
            case 2: settings.revocations = path
            default: _ = try? Inspection.file(path)
            }
            _ = try? TLSContext(settings)
        }
    }
}

/// A valid chain, leaf first, with every extension and type of name that is parsed.
private enum Samples {
    static let drafts = [
        Draft.certificate("leaf", by: "middle", [Draft.alternativeNames(Self.names)] + Self.common),
        Draft.certificate("middle", by: "root", Self.authority + Self.common),
        Draft.certificate("root", by: "root", Self.authority),
    ]
    static let revocations = Draft.sign(Draft.revocations(by: "root", serials: [1, 2, 200]))

    /// Throws unless the chain is accepted, because damage to a refused one would reach less code.
    static func verified() throws -> [ASN1] {
        let chain = Self.drafts.map(Draft.sign)
        let trusted = Array(chain[2].pem().utf8)
        let result = try Inspection.verify(client: chain.map(\.der), authorities: trusted)
        if let refusal = result.refusal { throw FixtureError("the sample \(refusal)") }
        return chain
    }

    private static let url = ASN1(0x86, bytes: "https://u:p@a.test:1/%41?b#c".utf8)
    private static let policy = ASN1.identifier(0x2A, 3)
    private static let names: [ASN1] = [
        .dnsName("*.a.test"), ASN1(0x81, bytes: #""a\"b"@a.test"#.utf8), Self.url,
        ASN1(0x87, bytes: [127, 0, 0, 1]), ASN1(0xA4, [.distinguishedName("leaf")]),
    ]
    private static let common: [ASN1] = [
        Draft.extension(37, .sequence(.identifier(0x2B, 6, 1, 5, 5, 7, 3, 2))),
        Draft.extension(35, .sequence(ASN1(0x80, bytes: [1, 2]))),
        Draft.extension(31, .sequence(.sequence(ASN1(0xA0, [ASN1(0xA0, [Self.url])])))),
        Draft.extension(32, .sequence(.sequence(Self.policy))),
        .sequence(
            .identifier(0x2B, 6, 1, 5, 5, 7, 1, 1),
            ASN1(4, [.sequence(.sequence(Self.policy, Self.url))])
        ),
    ]
    private static let authority: [ASN1] = [
        Draft.extension(19, .sequence(ASN1(1, bytes: [0xFF]), .integer(1))),
        Draft.extension(15, ASN1(3, bytes: [1, 6])),
        Draft.extension(14, ASN1(4, bytes: [1, 2])),
        Draft.extension(33, .sequence(.sequence(Self.policy, Self.policy))),
        Draft.extension(36, .sequence(ASN1(0x80, bytes: [0]), ASN1(0x81, bytes: [2]))),
        Draft.extension(54, .integer(1)),
        Draft.nameConstraints(
            permitted: [
                .dnsName("test"), ASN1(0x81, bytes: "a.test".utf8), ASN1(0x86, bytes: ".test".utf8),
                ASN1(0x87, bytes: [127, 0, 0, 0, 255, 0, 0, 0]),
            ],
            excluded: [ASN1(0x81, bytes: "x@a.test".utf8), ASN1(0xA4, [.distinguishedName("x")])]
        ),
    ]
}

extension SeededRandom {
    /// Changes elements of a tree, so that its lengths stay right.
    fileprivate mutating func damaged(_ element: ASN1) -> ASN1 {
        var element = element
        for _ in 0..<(1 + self.below(2)) {
            var countdown = self.below(Self.size(of: element))
            self.damage(&element, after: &countdown)
        }
        return element
    }

    private static func size(of element: ASN1) -> Int {
        element.children.reduce(1) { $0 + Self.size(of: $1) }
    }

    /// Damages the element that has `countdown` others before it, depth first.
    private mutating func damage(_ element: inout ASN1, after countdown: inout Int) {
        countdown -= 1
        guard countdown == -1 else {
            for index in element.children.indices where countdown >= 0 {
                self.damage(&element.children[index], after: &countdown)
            }
            return
        }
        let count = element.children.count
        switch self.below(8) {
        case 0:
            element.tag = self.pick([
                1, 2, 3, 4, 5, 6, 12, 18, 19, 20, 22, 23, 24, 28, 30, 0x30, 0x81, 0x82, 0x86, 0x87,
                0xA4,
            ])
        case 1: (element.bytes, element.children) = (Array(self.word().utf8), [])
        case 2 where count > 0: element.children.remove(at: self.below(count))
        case 3 where count > 0: element.children.append(self.pick(element.children))
        case 4 where count > 0: element.children.swapAt(self.below(count), self.below(count))
        // An extension becomes critical.
        case 5 where count == 2: element.children.insert(ASN1(1, bytes: [0xFF]), at: 1)
        default:
            let content = element.bytes + element.children.flatMap(\.der)
            (element.bytes, element.children) = (self.damaged(content), [])
        }
    }
}
