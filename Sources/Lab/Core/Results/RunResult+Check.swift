package import Histories

extension RunResult {
    /// The result of one expectation.
    package struct Check: Sendable {
        /// Its key in an experiment file, such as `lostAcks`.
        package var name: String
        /// The service that it applies to; nil unless a run checks several.
        package var service: String?
        package var status: RunStatus
        /// False if the run has nothing that it applies to; the status is then `holds`.
        package var isApplicable = true
        package var expected = ""
        package var observed = ""
        /// The same for programs, such as `3` in place of a phrase with that number.
        package var value = ""
        /// The counts of what it examined, such as `38 watches, 9,114 events`.
        package var evidence = ""
        /// Its claim with the evidence, or else the reason why it makes none with the figures.
        package var text = ""
        /// Why it is violated or undecided; for one that holds a note, which is mostly empty.
        package var statement = ""
        /// The same with names, values and times; empty if the statement says it all.
        package var detail = ""
        /// The position in `violations` of the one that it states; an exceeded limit has none.
        package var violation: Int?
        /// The position in `doubts` of the one that it states.
        package var doubt: Int?

        package init(name: String, status: RunStatus) {
            self.name = name
            self.status = status
        }

        /// Its name, with its service.
        package var title: String { self.service.map { "\(self.name) (\($0))" } ?? self.name }

        /// The statement and its detail.
        package var explanation: String {
            [self.statement, self.detail].filter { !$0.isEmpty }.joined(separator: " ")
        }

        /// Its text after a mark for its status.
        package var line: String {
            switch self.status {
            case .holds: self.isApplicable ? "  ok   \(self.text)" : "  --   \(self.text)"
            case .violated: "  FAIL \(self.text)"
            case .inconclusive: "  ?    \(self.text)"
            }
        }
    }
}
