/// The facts about the thing under test on which verdicts and figures depend; each is independent of the others.
package struct Subject: Hashable, Sendable {
    /// Its raw value is its word in the header field `subject`.
    package enum Fact: String, CaseIterable, Sendable {
        case revisions, terms, majorityQuorum, selfFencing, etcdRetries
    }

    package static let etcd = Subject([.revisions, .terms, .majorityQuorum, .etcdRetries])
    /// A system whose cluster file declares nothing.
    package static let system = Subject([.selfFencing])

    package var facts: Set<Fact>

    package init(_ facts: Set<Fact>) { self.facts = facts }

    /// Nil if the field has an unknown word.
    init?(field: String) {
        let words = field.split(separator: " ").map(String.init)
        let facts = words.compactMap(Fact.init)
        guard facts.count == words.count else { return nil }
        self.facts = Set(facts)
    }

    package var field: String {
        Fact.allCases.filter(self.facts.contains).map(\.rawValue).joined(separator: " ")
    }

    /// Whether its responses have the revisions of etcd's API.
    package var hasRevisions: Bool { self.facts.contains(.revisions) }
    /// Whether its members report their terms.
    package var hasTerms: Bool { self.facts.contains(.terms) }
    /// Whether it needs a majority of its voters in order to serve; otherwise its rule is unknown.
    package var hasMajorityQuorum: Bool { self.facts.contains(.majorityQuorum) }
    /// Whether a member may exit by design when it is cut off.
    package var allowsSelfFencing: Bool { self.facts.contains(.selfFencing) }
    /// Whether applications repeat failed requests as etcd's Go client does; otherwise their retries are unknown.
    package var hasEtcdRetries: Bool { self.facts.contains(.etcdRetries) }
}

extension History {
    /// The recorded subject, or else the preset that fits the header.
    package var subject: Subject {
        if let recorded = self[.subject].flatMap(Subject.init(field:)) { return recorded }
        guard self.hasEtcdAPI else { return .system }
        var subject = Subject.etcd
        if self.storeLacks("leader") { subject.facts.subtract([.terms, .majorityQuorum]) }
        return subject
    }
}
