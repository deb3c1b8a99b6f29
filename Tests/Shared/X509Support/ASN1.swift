import COpenSSL

/// An ASN.1 element, which need not be valid.
package struct ASN1: Sendable {
    package var tag: UInt8
    /// The content is these bytes, followed by the children.
    package var bytes: [UInt8] = []
    package var children: [ASN1] = []

    package init(_ tag: UInt8, bytes: some Sequence<UInt8>) {
        (self.tag, self.bytes) = (tag, Array(bytes))
    }

    package init(_ tag: UInt8, _ children: [ASN1]) {
        (self.tag, self.children) = (tag, children)
    }

    package static func sequence(_ children: ASN1...) -> ASN1 { ASN1(0x30, children) }
    package static func identifier(_ bytes: UInt8...) -> ASN1 { ASN1(6, bytes: bytes) }
    package static func integer(_ value: UInt8) -> ASN1 {
        ASN1(2, bytes: value < 0x80 ? [value] : [0, value])
    }

    package static func dnsName(_ name: String) -> ASN1 { ASN1(0x82, bytes: name.utf8) }

    package static func distinguishedName(_ commonName: String) -> ASN1 {
        let attribute = ASN1.sequence(.identifier(0x55, 4, 3), ASN1(12, bytes: commonName.utf8))
        return .sequence(ASN1(0x31, [attribute]))
    }

    package var der: [UInt8] {
        let content = self.bytes + self.children.flatMap(\.der)
        guard content.count >= 0x80 else { return [self.tag, UInt8(content.count)] + content }
        let length = withUnsafeBytes(of: content.count.bigEndian) { Array($0.drop { $0 == 0 }) }
        return [self.tag, 0x80 | UInt8(length.count)] + length + content
    }

    package func pem(_ label: String = "CERTIFICATE") -> String {
        let der = self.der
        let lines = stride(from: 0, to: der.count, by: 48).map { start in
            let piece = Array(der[start...].prefix(48))
            var text = [UInt8](repeating: 0, count: 65)
            let count = Int(EVP_EncodeBlock(&text, piece, Int32(piece.count)))
            return String(decoding: text[..<count], as: UTF8.self) + "\n"
        }
        return "-----BEGIN \(label)-----\n\(lines.joined())-----END \(label)-----\n"
    }
}
