package import Histories

extension RunResult {
    /// A broken guarantee.
    package struct Violation: Sendable {
        /// Such as `stale-read`.
        package var kind: String
        package var sentence: String
        /// The evidence with names, values and times; empty if the sentence says it all.
        package var detail: String
        /// The detail, with a line for each edge of a cycle.
        package var detailLines: [String]
        /// The detail and the operations of the witness, as indented lines.
        package var witnessLines: [String]

        package init(_ violation: Histories.Violation, witnessLines: [String]) {
            self.kind = violation.name
            self.sentence = violation.sentence
            self.detail = violation.detail
            self.detailLines = violation.detailLines.filter { !$0.isEmpty }
            self.witnessLines = witnessLines
        }

        /// The sentence and its detail.
        package var explanation: String {
            [self.sentence, self.detail].filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    /// Something that the run could not examine or decide.
    package struct Doubt: Sendable {
        package var reason: Undecided.Reason
        package var sentence: String
        /// Whether it only repeats a failed probe of `faults`.
        package var isOfProbe: Bool

        package init(_ undecided: Undecided, isOfProbe: Bool) {
            self.reason = undecided.reason
            self.sentence = undecided.sentence
            self.isOfProbe = isOfProbe
        }
    }

    /// A violation as a few facts in order of time.
    package struct Explanation: Sendable {
        package struct Moment: Sendable {
            /// Nanoseconds on the run's clock.
            package var time: Int64
            package var timeText: String
            package var text: String

            package init(time: Int64, timeText: String, text: String) {
                self.time = time
                self.timeText = timeText
                self.text = text
            }
        }

        /// The position of its violation.
        package var violation: Int
        /// Without a full stop.
        package var title: String
        package var moments: [Moment] = []
        /// Sentences that follow the moments.
        package var notes: [String] = []
        /// Whether the moments say what is wrong, so that the violation's detail adds only IDs and values.
        package var isComplete = false
        /// The time from the start of the load whose log lines most likely show the cause, in nanoseconds.
        package var focus: Int64 = 0

        package init(violation: Int, title: String) {
            self.violation = violation
            self.title = title
        }
    }

    /// A fault or a cluster operation, with the evidence that it acted and ended.
    package struct ProbedFault: Sendable {
        package struct Probe: Sendable {
            package enum Outcome: Sendable { case passed, failed, skipped }

            /// Its phase and its name; nil for the outcome of a fault without probes.
            package var name: String?
            package var outcome: Outcome
            package var detail: String

            package init(name: String?, outcome: Outcome, detail: String) {
                self.name = name
                self.outcome = outcome
                self.detail = detail
            }
        }

        package var id: Int
        package var title: String
        package var probes: [Probe]

        package init(id: Int, title: String, probes: [Probe]) {
            self.id = id
            self.title = title
            self.probes = probes
        }
    }
}
