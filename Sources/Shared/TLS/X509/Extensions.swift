/// The extensions of a certificate that Go's `crypto/x509` knows (RFC 5280 §4.2).
struct Extensions {
    private(set) var basicConstraints: (isCA: Bool, pathLengthMax: Int?)?
    /// False only if a key usage is stated and omits keyCertSign.
    ///
    /// No other key usage is enforced.
    private(set) var allowsCertificateSigning = true
    /// Empty if the usage is not restricted.
    private(set) var extendedKeyUsages: [DER.Bytes] = []
    private(set) var alternativeNames: [GeneralName] = []
    private(set) var alternativeNamesEncoding: DER.Bytes?
    private(set) var nameConstraints: NameConstraints?
    private(set) var policies = Policies()
    private(set) var subjectKeyID: DER.Bytes = []
    private(set) var authorityKeyID: DER.Bytes = []
    private(set) var hasUnknownCritical = false

    /// The last arc of an identifier below 2.5.29, or of authorityInfoAccess.
    private enum Kind: UInt8 {
        case authorityInfoAccess = 1
        case subjectKeyIdentifier = 14
        case keyUsage = 15
        case subjectAltName = 17
        case basicConstraints = 19
        case nameConstraints = 30
        case crlDistributionPoints = 31
        case certificatePolicies = 32
        case policyMappings = 33
        case authorityKeyIdentifier = 35
        case policyConstraints = 36
        case extendedKeyUsage = 37
        case inhibitAnyPolicy = 54

        init?(identifier: DER.Bytes) {
            guard let last = identifier.last,
                identifier.dropLast() == (last == 1 ? [0x2B, 6, 1, 5, 5, 7, 1] : [0x55, 0x1D])
            else { return nil }
            self.init(rawValue: last)
        }
    }

    init(_ list: DER) throws {
        var seen: Set<DER.Bytes> = []
        for var entry in try list.all({ try $0.enter() }) {
            let identifier = try entry.objectIdentifier()
            let isCritical = try entry.optionalBoolean()
            let value = try entry.enter(DER.Tag.octetString)
            guard seen.insert(identifier).inserted else {
                throw Certificate.Malformed(reason: "an extension occurs twice")
            }
            guard let kind = Kind(identifier: identifier) else {
                if isCritical { self.hasUnknownCritical = true }
                continue
            }
            try Certificate.parsing("\(kind) extension") {
                try self.read(kind, value, isCritical: isCritical)
            }
        }
    }

    private mutating func read(_ kind: Kind, _ value: DER, isCritical: Bool) throws {
        var value = value
        switch kind {
        case .basicConstraints:
            var fields = try value.enter()
            let (isCA, length) = (try fields.optionalBoolean(), try fields.optionalInteger())
            self.basicConstraints = (isCA, length.flatMap { $0 < 0 ? nil : $0 })
        case .keyUsage:
            let bits = Array(try value.bitString()) + [0, 0]
            let isEmpty = bits[0] == 0 && bits[1] < 0x80
            self.allowsCertificateSigning = isEmpty || bits[0] & 0x04 != 0
        case .extendedKeyUsage:
            self.extendedKeyUsages = try value.enter().all { try $0.objectIdentifier() }
        case .subjectAltName:
            self.alternativeNamesEncoding = value.rest
            self.alternativeNames = try value.enter().all(GeneralName.alternative)
            if isCritical, self.alternativeNames.isEmpty { self.hasUnknownCritical = true }
        case .nameConstraints:
            self.nameConstraints = try NameConstraints(value, isCritical: isCritical)
        case .subjectKeyIdentifier:
            try DER.require(!isCritical)
            self.subjectKeyID = try value.element(DER.Tag.octetString).content
        case .authorityKeyIdentifier:
            try DER.require(!isCritical)
            var fields = try value.enter()
            self.authorityKeyID = try fields.enterIfPresent(DER.Tag.primitive(0))?.rest ?? []
        case .authorityInfoAccess:
            try DER.require(!isCritical)
            for var entry in try value.enter().all({ try $0.enter() }) {
                _ = try entry.objectIdentifier()
                _ = try entry.enterIfPresent(GeneralName.Kind.uri.rawValue)
            }
        case .crlDistributionPoints:
            for var point in try value.enter().all({ try $0.enter() }) {
                guard var name = try point.enterIfPresent(DER.Tag.constructed(0)) else { continue }
                var full = try name.enterIfPresent(DER.Tag.constructed(0))
                if full == nil { _ = try name.enter(DER.Tag.constructed(1)) }
                while try full?.enterIfPresent(GeneralName.Kind.uri.rawValue) != nil {}
            }
        case .certificatePolicies:
            let identifiers = try value.enter().all { list in
                var policy = try list.enter()
                return try policy.objectIdentifier()
            }
            try DER.require(Set(identifiers).count == identifiers.count)
            self.policies.identifiers = identifiers
        case .policyMappings:
            for var pair in try value.enter().all({ try $0.enter() }) {
                let issuer = try pair.element(DER.Tag.objectIdentifier).content
                let subject = try pair.element(DER.Tag.objectIdentifier).content
                self.policies.mappings.append((issuer, subject))
            }
        case .policyConstraints:
            var fields = try value.enter()
            self.policies.requireExplicitPolicy = try fields.optionalInteger(DER.Tag.primitive(0))
            self.policies.inhibitPolicyMapping = try fields.optionalInteger(DER.Tag.primitive(1))
        case .inhibitAnyPolicy: self.policies.inhibitAnyPolicy = try value.integer()
        }
    }
}
