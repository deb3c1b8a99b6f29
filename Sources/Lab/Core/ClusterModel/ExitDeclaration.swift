/// A circumstance in which a member may exit on purpose.
package enum ExitSituation: String, CaseIterable, Codable, Sendable {
    case stopped, lostService, cutOff, removed, deposed, diskError, damagedFiles
}

/// The exits that the members of a service make on purpose; every other failed exit is a crash.
package struct ExitDeclaration: Codable, Hashable, Sendable {
    package enum Status: Codable, Hashable, Sendable {
        /// 128 + N stands for the signal N.
        case number(Int32)
        /// Any status that stands for no signal.
        case error
        case any
    }

    package struct Rule: Codable, Hashable, Sendable {
        package var statuses: [Status]
        package var situations: [ExitSituation]
        /// Whether the log may end with a runtime's crash report.
        package var allowsPanics: Bool

        package init(_ statuses: [Status], when situations: [ExitSituation], panics: Bool = false) {
            self.statuses = statuses
            self.situations = situations
            self.allowsPanics = panics
        }
    }

    /// The statuses with which a shell reports a signal.
    package static let signalStatuses: ClosedRange<Int32> = 129...192

    /// In these a crash is as likely as an intended exit, so a default can only leave the exit undecided.
    package static let situationsToDeclare: [ExitSituation] = [.cutOff, .deposed]

    /// The declaration of a service that has none of its own.
    package static let system = Self([
        Rule([.error], when: [.stopped, .cutOff, .removed, .deposed, .diskError]),
        Rule([.any], when: [.damagedFiles], panics: true),
    ])

    /// The declaration of etcd, `ternd` and the other stores with their API.
    ///
    /// A store that needs other services may give up without them.
    package static func store(hasDependencies: Bool) -> Self {
        Self([
            Rule([.error], when: hasDependencies ? [.stopped, .cutOff] : [.stopped]),
            Rule([.error], when: [.removed, .diskError], panics: true),
            Rule([.any], when: [.damagedFiles], panics: true),
        ])
    }

    package var rules: [Rule]

    package init(_ rules: [Rule]) { self.rules = rules }

    package func allows(status: Int32, isPanic: Bool, when situation: ExitSituation) -> Bool {
        self.rules.contains { rule in
            rule.situations.contains(situation) && (rule.allowsPanics || !isPanic)
                && rule.statuses.contains { $0.includes(status) }
        }
    }

    package func removing(_ situations: [ExitSituation]) -> Self {
        var rules = self.rules
        for index in rules.indices { rules[index].situations.removeAll(where: situations.contains) }
        return Self(rules.filter { !$0.situations.isEmpty })
    }

    /// The key as it would stand in a cluster file, on one line.
    package var yaml: String {
        func list(_ words: [String]) -> String {
            words.count == 1 ? words[0] : "[\(words.joined(separator: ", "))]"
        }
        let rules = self.rules.map {
            "{status: \(list($0.statuses.map(\.word))), when: \(list($0.situations.map(\.rawValue)))"
                + ($0.allowsPanics ? ", panics: true}" : "}")
        }
        return "exits: [\(rules.joined(separator: ", "))]"
    }
}

extension ExitDeclaration.Status {
    package init?(word: String) {
        switch (word, Int32(word)) {
        case ("error", _): self = .error
        case ("any", _): self = .any
        case (_, let number?) where (1...255).contains(number): self = .number(number)
        default: return nil
        }
    }

    package var word: String {
        switch self {
        case .number(let number): "\(number)"
        case .error: "error"
        case .any: "any"
        }
    }

    fileprivate func includes(_ status: Int32) -> Bool {
        switch self {
        case .number(let number): number == status
        case .error: !ExitDeclaration.signalStatuses.contains(status)
        case .any: true
        }
    }
}
