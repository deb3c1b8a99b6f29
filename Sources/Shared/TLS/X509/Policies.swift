/// A certificate's policy extensions (RFC 5280 §4.2.1.4, 5, 11 and 14).
struct Policies {
    typealias Identifier = DER.Bytes

    var identifiers: [Identifier] = []
    var mappings: [(issuer: Identifier, subject: Identifier)] = []
    // Each is the number of further certificates before the rule takes effect.
    var requireExplicitPolicy: Int?
    var inhibitPolicyMapping: Int?
    var inhibitAnyPolicy: Int?

    private static let anyPolicy: Identifier = [0x55, 0x1D, 0x20, 0]

    /// Whether a chain, leaf first, has a valid policy wherever it requires one (RFC 5280 §6.1).
    ///
    /// Any policy is acceptable to the verifier, so only the deepest level of the policy tree matters.
    static func areSatisfied(by chain: [Certificate]) -> Bool {
        // The policies that are valid so far, each with those that continue it in the next certificate.
        var level: [Identifier: Set<Identifier>]? = [Self.anyPolicy: [Self.anyPolicy]]
        var (untilExplicit, untilNoMapping, untilNoAny) = (chain.count, chain.count, chain.count)
        for (depth, certificate) in chain.enumerated().dropLast().reversed() {
            let policies = certificate.extensions.policies
            let isSelfIssued = certificate.issuer.encoding == certificate.subject.encoding
            let allowsAny = untilNoAny > 0 || depth > 0 && isSelfIssued
            level = level.flatMap { policies.level(below: $0, allowsAny: allowsAny) }
            guard depth > 0 else {
                untilExplicit = policies.requireExplicitPolicy == 0 ? 0 : untilExplicit - 1
                break
            }
            if var mapped = level {
                guard policies.map(&mapped, isAllowed: untilNoMapping > 0) else { return false }
                level = mapped
            }
            func advance(_ counter: inout Int, limit: Int?) {
                if !isSelfIssued { counter -= 1 }
                if let limit, limit >= 0 { counter = min(counter, limit) }
            }
            advance(&untilExplicit, limit: policies.requireExplicitPolicy)
            advance(&untilNoMapping, limit: policies.inhibitPolicyMapping)
            advance(&untilNoAny, limit: policies.inhibitAnyPolicy)
        }
        return untilExplicit > 0 || level?.isEmpty == false
    }

    private func level(
        below parents: [Identifier: Set<Identifier>],
        allowsAny: Bool
    ) -> [Identifier: Set<Identifier>]? {
        guard !self.identifiers.isEmpty else { return nil }
        let expected = Set(parents.values.joined())
        var valid = Set(self.identifiers).subtracting([Self.anyPolicy])
        if parents[Self.anyPolicy] == nil { valid.formIntersection(expected) }
        if allowsAny, self.identifiers.contains(Self.anyPolicy) { valid.formUnion(expected) }
        return Dictionary(uniqueKeysWithValues: valid.map { ($0, [$0]) })
    }

    /// Applies the mappings; false if one of them is illegal.
    private func map(_ level: inout [Identifier: Set<Identifier>], isAllowed: Bool) -> Bool {
        var targets: [Identifier: Set<Identifier>] = [:]
        for (issuer, subject) in self.mappings {
            if isAllowed, issuer == Self.anyPolicy || subject == Self.anyPolicy { return false }
            targets[issuer, default: []].insert(subject)
        }
        for (issuer, _) in self.mappings where level[issuer] != nil || level[Self.anyPolicy] != nil
        {
            level[issuer] = isAllowed ? targets[issuer] : nil
        }
        return true
    }
}
