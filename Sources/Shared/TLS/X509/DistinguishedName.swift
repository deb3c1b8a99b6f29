/// The subject or the issuer of a certificate.
struct DistinguishedName {
    let encoding: DER.Bytes
    /// One entry per relative name, independent of string type, case and spacing (RFC 5280 §7.1).
    private(set) var components: [Set<[UInt8]>] = []
    /// Empty if there is none; the last of several, as in Go.
    private(set) var commonName = ""

    init(from reader: inout DER) throws {
        let element = try reader.element(DER.Tag.sequence)
        self.encoding = element.encoding
        for component in try DER(element.content).all({ try $0.enter(DER.Tag.set) }) {
            var attributes: Set<[UInt8]> = []
            for var attribute in try component.all({ try $0.enter() }) {
                let type = try attribute.objectIdentifier()
                let value = try Self.text(attribute.element())
                if type == [0x55, 4, 3] { self.commonName = value }
                let words = value.utf8.map(\.asciiLowercased).split(separator: 0x20)
                attributes.insert(
                    DER.encode(DER.Tag.objectIdentifier, type) + words.joined(separator: [0x20])
                )
            }
            self.components.append(attributes)
        }
    }

    private static func text(_ value: DER.Element) throws -> String {
        let bytes = value.content
        let text: String?
        switch value.tag {
        case 0x0C:  // UTF8String
            text = String(validating: bytes, as: UTF8.self)
        case 0x12:  // NumericString
            text = Self.ascii(bytes) { $0.isASCIIDigit || $0 == 0x20 }
        case 0x13:  // PrintableString; Go also allows "*" and "&".
            text = Self.ascii(bytes) { $0.isAlphanumeric(or: " '()+,-./:=?*&") }
        case 0x14:  // T61String; tools write UTF-8 or Latin-1.
            text =
                String(validating: bytes, as: UTF8.self)
                ?? String(decoding: bytes.map(UInt16.init), as: UTF16.self)
        case 0x16:  // IA5String
            text = Self.ascii(bytes) { $0 < 0x80 }
        case 0x1C:  // UniversalString
            text = String(validating: try Self.units(bytes, UInt32.self), as: UTF32.self)
        case 0x1E:  // BMPString, which may have a terminator.
            let units = try Self.units(bytes, UInt16.self)
            text = String(decoding: units.dropLast(units.last == 0 ? 1 : 0), as: UTF16.self)
        default: text = nil
        }
        guard let text else { throw DER.Invalid() }
        return text
    }

    private static func ascii(_ bytes: DER.Bytes, _ isAllowed: (UInt8) -> Bool) -> String? {
        bytes.allSatisfy(isAllowed) ? String(decoding: bytes, as: UTF8.self) : nil
    }

    private static func units<Unit: FixedWidthInteger>(
        _ bytes: DER.Bytes,
        _: Unit.Type
    ) throws -> [Unit] {
        let size = Unit.bitWidth / 8
        try DER.require(bytes.count.isMultiple(of: size))
        return stride(from: bytes.startIndex, to: bytes.endIndex, by: size).map {
            bytes[$0..<$0 + size].reduce(Unit.zero) { $0 << 8 | Unit($1) }
        }
    }
}
