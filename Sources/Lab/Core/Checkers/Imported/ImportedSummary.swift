import Basics
package import Histories

/// A checker's own sentences and JSON fields for the verdict on another tool's history.
package struct ImportedSummary: Sendable {
    /// The sentence of a valid history.
    let claim: String
    private(set) var remarks: [String] = []
    private(set) var fields: [(String, JSONText)] = []
    /// Nil for other models than registers.
    private(set) var registerWords: ImportedRegisterWords?

    init(claim: String) { self.claim = claim }

    /// Without real time, a serializable history may or may not be strictly serializable.
    package init(_ check: IsolationCheck, at level: IsolationLevel, of history: History) {
        let hasRealTime = history.imported?.hasRealTime ?? true
        let missing = MissingAppends(of: history).count
        self.claim = "the transactions meet \(level.words)."
        self.fields = [
            ("isolation", .string(level.rawValue)),
            ("anomalies", .strings(check.anomalies.map(\.rawValue))),
            ("unread_appends", .integer(check.unreadAppends)),
        ]
        if hasRealTime { self.fields.append(("missing_appends", .integer(missing))) }
        if check.isStrongestLevelKnown, hasRealTime || check.strongestLevel != .strict {
            let strongest = check.strongestLevel
            self.fields.append(("strongest_level", .string(strongest?.rawValue ?? "none")))
            self.remarks.append(
                "Expected level: \(level.words). Strongest level met: \(strongest?.words ?? "none")."
            )
        }
        if missing > 0 {
            self.remarks.append(
                "All later reads miss \(missing) of the acknowledged appends, which may be lost."
            )
        }
    }

    package init(_ check: SetCheck, _ census: ElementCensus, isLinearizable: Bool) {
        self.claim =
            "no element of a set is lost, \(isLinearizable ? "stale, " : "")duplicated or unexpected."
        let counts = [
            ("lost", Set(census.losses.map(\.element)).count), ("stale", check.stale),
            ("unexpected", check.unexpected),
            ("duplicated", check.duplicated), ("unchecked", census.unchecked),
        ]
        self.remarks = ["Elements: \(counts.map { "\($1) \($0)" }.joined(separator: ", "))."]
        self.fields = counts.map { ($0, .integer($1)) }
    }

    package init(_ check: RegisterCheck) {
        self.claim = "the history is linearizable."
        self.registerWords = check.importedWords
        guard let (key, result) = check.failure, let words = check.importedWords else { return }
        if case .undecided(let states) = result {
            let detail =
                "It stopped at key \(check.values.symbols.text(of: key)) after \(states) states."
            self.remarks = [detail]
            self.fields = [("detail", .string(detail))]
        } else if check.verdict.isInvalid {
            self.fields = [("witness_\(words.positionNoun)", .integer(result.evidence[0].call))]
        }
    }
}
