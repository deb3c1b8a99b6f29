/// The names that a CA may certify (RFC 5280 §4.2.1.10).
///
/// As in Go, they apply to the SANs of all certificates below the CA, and never to a common name.
struct NameConstraints {
    /// A name in the form in which it is compared.
    private enum Name {
        case domain(DomainName)
        case mailbox(Mailbox)
        case address(DER.Bytes)
        case directory(DistinguishedName)
    }

    private enum Subtree {
        case domain(DomainName, excludesItself: Bool)
        case mailbox(Mailbox)
        case network(DER.Bytes, mask: DER.Bytes)
        case directory(DistinguishedName)
        /// A type that cannot be compared, so that no name of it passes.
        case unsupported
    }

    /// By the tag of the names to which they apply.
    private let permitted: [UInt8: [Subtree]]
    private let excluded: [UInt8: [Subtree]]

    init(_ value: DER, isCritical: Bool) throws {
        var value = value
        var lists = try value.enter()
        let permitted = try lists.enterIfPresent(DER.Tag.constructed(0)) ?? DER([])
        let excluded = try lists.enterIfPresent(DER.Tag.constructed(1)) ?? DER([])
        try DER.require(value.isEmpty && lists.isEmpty && !(permitted.isEmpty && excluded.isEmpty))
        self.permitted = try Self.subtrees(permitted, isCritical: isCritical)
        self.excluded = try Self.subtrees(excluded, isCritical: isCritical)
    }

    /// Describes the first name of these certificates that the CA may not certify.
    func violation(in certificates: [Certificate], work: inout VerificationWork) -> String? {
        let limit = VerificationWork.constraintStepsMax
        for name in certificates.flatMap(Self.names) {
            let permitted = self.permitted[name.tag] ?? []
            let excluded = self.excluded[name.tag] ?? []
            let comparisons = work.comparisons + permitted.count + excluded.count
            guard comparisons <= limit, work.constrainedNames < limit else {
                return "so many names"
            }
            work.comparisons = comparisons
            work.constrainedNames += 1
            // Go refuses a malformed domain or mailbox under any constraint.
            let isChecked = !permitted.isEmpty || !excluded.isEmpty
            guard isChecked || name.kind == .dns || name.kind == .email else { continue }
            guard let parsed = try? Self.parse(name),
                !excluded.contains(where: { Self.contains($0, parsed) }),
                permitted.isEmpty || permitted.contains(where: { Self.contains($0, parsed) })
            else { return Certificate.quoted(name.text) }
        }
        return nil
    }

    private static func names(of certificate: Certificate) -> [GeneralName] {
        let subject = certificate.subject
        return certificate.extensions.alternativeNames
            + (subject.components.isEmpty ? [] : [GeneralName(.directory, subject.encoding)])
    }

    private static func parse(_ name: GeneralName) throws -> Name {
        var reader = DER(name.value)
        switch name.kind {
        case .dns: return .domain(try DomainName(name.value))
        case .uri: return .domain(try URIReference(name.value).domain())
        case .email: return .mailbox(try Mailbox(name.value))
        case .address: return .address(name.value)
        case .directory: return .directory(try DistinguishedName(from: &reader))
        case nil: throw DER.Invalid()
        }
    }

    private static func contains(_ subtree: Subtree, _ name: Name) -> Bool {
        switch (subtree, name) {
        case (.domain(let base, let excludesItself), .domain(let domain)):
            domain.labels.starts(with: base.labels) && !(excludesItself && domain == base)
        case (.domain, .mailbox(let mailbox)): Self.contains(subtree, .domain(mailbox.domain))
        case (.mailbox(let base), .mailbox(let mailbox)): base == mailbox
        case (.network(let base, let mask), .address(let address)):
            base.count == address.count
                && zip(zip(base, address), mask).allSatisfy { pair, bits in
                    (pair.0 ^ pair.1) & bits == 0
                }
        case (.directory(let base), .directory(let name)):
            name.components.starts(with: base.components)
        default: false
        }
    }

    private static func subtrees(_ list: DER, isCritical: Bool) throws -> [UInt8: [Subtree]] {
        var subtrees: [UInt8: [Subtree]] = [:]
        for var entry in try list.all({ try $0.enter() }) {
            let base = try GeneralName(from: &entry)
            // Go ignores these types, and refuses the CA if they are critical.
            guard isCritical || base.kind != nil && base.kind != .directory else { continue }
            subtrees[base.tag, default: []].append(try Self.subtree(base))
        }
        return subtrees
    }

    private static func subtree(_ base: GeneralName) throws -> Subtree {
        let value = base.value
        switch base.kind {
        case .email where value.contains(UInt8(ascii: "@")): return .mailbox(try Mailbox(value))
        case .dns, .email, .uri:
            try DER.require(base.kind != .uri || IPAddress(text: base.text) == nil)
            let hasDot = value.first == UInt8(ascii: ".")
            return .domain(try DomainName(value.dropFirst(hasDot ? 1 : 0)), excludesItself: hasDot)
        case .address:
            try DER.require(value.count == 8 || value.count == 32)
            let mask = value.suffix(value.count / 2)
            var tail = mask.drop { $0 == 0xFF }
            let partial = tail.popFirst() ?? 0
            try DER.require(partial.nonzeroBitCount + partial.trailingZeroBitCount == 8)
            try DER.require(tail.allSatisfy { $0 == 0 })
            return .network(value.prefix(value.count / 2), mask: mask)
        case .directory:
            var reader = DER(value)
            return .directory(try DistinguishedName(from: &reader))
        case nil: return .unsupported
        }
    }
}
