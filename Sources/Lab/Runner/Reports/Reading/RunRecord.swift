import Checkers
package import Histories
package import Verdicts

/// A history with everything that is known about the run it is from: what `tern run`, `check` and
/// `report` hand to the judge.
package struct RunRecord: Sendable {
    package var history: History
    package var expectations: Expectations
    /// Whether its expectations were declared; otherwise it is checked for all that it has evidence for.
    package private(set) var hasDeclaredExpectations: Bool
    private(set) var details: RunDetails
    /// What is known about the run and does not follow from its history.
    private var known = CheckOutcome()

    /// A history file by itself: what its header says of the run.
    package init(ofFile history: History) {
        self.history = history
        self.details = RunDetails(history)
        let recorded = Expectations.recorded(in: history)
        self.expectations = recorded?.expectations ?? .undeclared
        self.hasDeclaredExpectations = recorded != nil
        if let unknown = recorded?.unknown, !unknown.isEmpty {
            self.known.undecided.append(
                Undecided(
                    .incompleteHistory,
                    "This version does not support some of the run's expectations: "
                        + "\(unknown.joined(separator: ", "))."
                )
            )
        }
    }

    /// The history of a run's directory; where its header says little, as former versions wrote it, the
    /// text of `verdict.json` is asked too.
    package init(ofRun history: History, told: String?) {
        self.init(ofFile: history)
        guard !self.hasDeclaredExpectations else { return }
        if let former = told.flatMap(FormerVerdict.init) {
            self.expectations = former.expectations ?? .simulated
            self.hasDeclaredExpectations = former.expectations != nil
            self.details = former.details
            self.known = former.known
        } else if !self.details.id.isEmpty {
            self.known.undecided.append(
                Undecided(
                    .incompleteHistory,
                    "The run ended without a verdict. Only its recorded history was checked."
                )
            )
        }
    }

    /// Checks its transactions at this level instead of the recorded one.
    package mutating func expect(_ level: IsolationLevel) {
        self.expectations.isolation = level
        self.hasDeclaredExpectations = true
    }

    package func evaluation() -> RunEvaluation {
        let evaluation = RunEvaluation(
            of: self.history,
            against: self.expectations,
            known: self.known
        )
        // The oldest files have only the sentences of their doubts, some of which are found again.
        let found = evaluation.undecided.filter { $0.reason != .unspecified }.map(\.sentence)
        var known = self.known
        known.undecided.removeAll { $0.reason == .unspecified && found.contains($0.sentence) }
        guard known != self.known else { return evaluation }
        return RunEvaluation(of: self.history, against: self.expectations, known: known)
    }
}

extension RunDetails {
    /// What the header of a history says of its run.
    init(_ history: History) {
        func value(_ key: HeaderKey) -> String { history[key] ?? "" }
        self.init()
        self.id = value(.run)
        self.experiment = value(.experiment)
        self.rerunCommand = value(.command)
        self.seed = UInt64(value(.seed)) ?? 0
        self.cluster = value(.cluster)
        self.store = value(.store)
        self.security = value(.security)
        self.links = value(.links)
        self.lab = value(.lab)
        self.workload = value(.workload)
        self.startedAt = value(.startedAt)
        self.title = value(.title)
        self.description = value(.description)
        self.conditions = value(.conditions)
        self.data = value(.data)
        self.kubernetes = value(.kubernetes)
        for field in history.header where field.name.hasPrefix(HeaderKey.settingPrefix) {
            self.flags["client:\(field.name.dropFirst(HeaderKey.settingPrefix.count))"] =
                field.value
        }
        for field in history.header where field.name.hasPrefix(HeaderKey.flagPrefix) {
            self.flags[String(field.name.dropFirst(HeaderKey.flagPrefix.count))] = field.value
        }
        self.electionBound = ElectionBound(
            heartbeat: Int64(value(.heartbeatInterval)) ?? 0,
            timeout: Int64(value(.electionTimeout)) ?? 0
        )
    }
}
