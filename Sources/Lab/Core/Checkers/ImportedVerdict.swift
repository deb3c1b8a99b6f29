import Basics
package import Histories

/// The verdict on another tool's history of transactions or sets, as text and as JSON.
package struct ImportedVerdict {
    package let outcome: CheckOutcome

    private let history: History
    /// The sentence of a valid history.
    private let claim: String
    private var hasRealTime = true
    private var remarks: [String] = []
    private var fields: [(String, JSONText)] = []

    /// Without `hasRealTime`, a serializable history may or may not be strictly serializable.
    package init(transactions history: History, level: IsolationLevel, hasRealTime: Bool = true) {
        let check = IsolationCheck(of: history)
        let missing = MissingAppends(of: history).count
        self.history = history
        self.outcome = check.outcome(at: level)
        self.claim = "the transactions meet \(level.words)."
        self.fields = [
            ("isolation", .string(level.rawValue)),
            ("anomalies", .strings(check.anomalies.map(\.rawValue))),
            ("unread_appends", .integer(check.unreadAppends)),
        ]
        self.hasRealTime = hasRealTime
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

    /// As in Jepsen's `set-full`, a stale read is a violation only with `isLinearizable`.
    package init(sets history: History, isLinearizable: Bool = false) {
        let census = ElementCensus(of: history)
        let check = SetCheck(of: history, lost: Set(census.lost.map(\.write)))
        let others = check.violations(
            allowingStaleReads: !isLinearizable,
            allowingDuplicates: false
        )
        self.history = history
        self.outcome = CheckOutcome(
            violations: [census.loss(Wording(history: history))].compactMap(\.self) + others,
            undecided: [census.doubt].compactMap(\.self)
        )
        self.claim =
            "no element of a set is lost, \(isLinearizable ? "stale, " : "")duplicated or unexpected."
        let counts = [
            ("lost", Set(census.lost.map(\.element)).count), ("stale", check.stale),
            ("unexpected", check.unexpected),
            ("duplicated", check.duplicated), ("unchecked", census.unchecked),
        ]
        self.remarks = ["Elements: \(counts.map { "\($1) \($0)" }.joined(separator: ", "))."]
        self.fields = counts.map { ($0, .integer($1)) }
    }

    package init(unanswered count: Int) {
        self.history = History()
        self.claim = ""
        self.outcome = CheckOutcome(undecided: [
            Undecided(.tooFewOperations, "No operation succeeded, out of \(count).")
        ])
    }

    package var text: String {
        let wording = Wording(history: self.history, showsTimes: self.hasRealTime)
        var lines: [String] = []
        for violation in self.outcome.violations {
            lines.append("invalid (\(violation.name)): \(violation.sentence)")
            lines += wording.evidence(of: violation) + [""]
        }
        lines += self.outcome.undecided.map { "unknown: \($0.sentence)" }
        if lines.isEmpty { lines = ["valid: \(self.claim)"] }
        lines += self.remarks
        lines.append(Self.sentence(checked: self.history.operations.count))
        return lines.joined(separator: "\n")
    }

    static func sentence(checked count: Int) -> String {
        count == 1 ? "1 operation was checked." : "\(count) operations were checked."
    }

    /// A witness has the indexes of its invocations.
    package var json: String {
        var fields: [(String, JSONText)]
        switch self.outcome.verdict {
        case .valid: fields = [("verdict", .string("valid"))]
        case .unknown(let doubt):
            fields = [("verdict", .string("unknown")), ("sentence", .string(doubt.sentence))]
        case .invalid(var violation):
            violation.witness = violation.witness.map { Int(self.history.operations[$0].call) }
            fields = [("verdict", .string("invalid"))] + VerdictText.fields(of: violation)
        }
        fields.append(("operations_total", .integer(self.history.operations.count)))
        return JSONText.object(fields + self.fields).compact()
    }
}
