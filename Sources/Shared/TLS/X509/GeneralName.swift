/// A subject alternative name (SAN), or the base of a name constraint (RFC 5280 §4.2.1.6).
struct GeneralName {
    enum Kind: UInt8 {
        case email = 0x81
        case dns = 0x82
        case directory = 0xA4
        case uri = 0x86
        case address = 0x87
    }

    let tag: UInt8
    let value: DER.Bytes

    var kind: Kind? { Kind(rawValue: self.tag) }

    init(_ kind: Kind, _ value: DER.Bytes) {
        (self.tag, self.value) = (kind.rawValue, value)
    }

    init(from reader: inout DER) throws {
        let element = try reader.element()
        (self.tag, self.value) = (element.tag, element.content)
        if self.kind == .email || self.kind == .dns || self.kind == .uri {
            try DER.require(self.value.allSatisfy { $0 < 0x80 })
        }
    }

    /// Reads a SAN.
    static func alternative(from reader: inout DER) throws -> GeneralName {
        let name = try GeneralName(from: &reader)
        if name.kind == .address { try DER.require([4, 16].contains(name.value.count)) }
        if name.kind == .uri { _ = try DomainName(URIReference(name.value).hostAndPort) }
        return name
    }

    /// For messages.
    var text: String {
        switch self.kind {
        case .address: IPAddress(self.value).description
        case .dns, .email, .uri: String(decoding: self.value, as: UTF8.self)
        case .directory: "directoryName"
        case nil: "name of type \(self.tag & 0x1F)"
        }
    }
}

/// A domain as name constraints see it: labels of visible ASCII, without a trailing dot.
struct DomainName: Equatable {
    /// In lower case, the top-level domain first.
    let labels: [DER.Bytes]

    init(_ text: DER.Bytes) throws {
        try DER.require(text.allSatisfy { (0x21...0x7E).contains($0) })
        let labels = text.map(\.asciiLowercased)
            .split(separator: UInt8(ascii: "."), omittingEmptySubsequences: text.isEmpty)
        try DER.require(!labels.contains { $0.isEmpty })
        self.labels = labels.reversed()
    }
}

/// An email address (RFC 2821 §4.1.2).
struct Mailbox: Equatable {
    private(set) var localPart: [UInt8] = []
    let domain: DomainName

    init(_ text: DER.Bytes) throws {
        let (quote, dot) = (UInt8(ascii: "\""), UInt8(ascii: "."))
        let isQuoted = text.first == quote
        var rest = text.dropFirst(isQuoted ? 1 : 0)
        while true {
            guard var byte = rest.popFirst() else { throw DER.Invalid() }
            if byte == (isQuoted ? quote : UInt8(ascii: "@")) { break }
            if byte == UInt8(ascii: "\\"), let escaped = rest.popFirst() {
                byte = escaped
            } else {
                try DER.require(
                    isQuoted ? byte != 9 : byte.isAlphanumeric(or: "!#$%&'*+-/=?^_`{|}~.")
                )
            }
            try DER.require(!isQuoted || ![0, 10, 13].contains(byte))
            self.localPart.append(byte)
        }
        if isQuoted {
            try DER.require(rest.popFirst() == UInt8(ascii: "@"))
        } else {
            let atoms = self.localPart.split(separator: dot, omittingEmptySubsequences: false)
            try DER.require(!atoms.contains { $0.isEmpty })
        }
        self.domain = try DomainName(rest)
    }
}
