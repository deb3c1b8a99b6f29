import Checkers
import Histories
import LabEvents
import TerminalText
import Timelines
import Workloads

extension CheckerResults {
    /// Adds the rules of the Kubernetes API for the versions of responses, and its terms.
    ///
    /// The sweep has already compared the objects of each response with the store at its version.
    mutating func addAPIRules(for history: History) {
        let reads = history.apiReads
        var found = reads.lazy.compactMap { $0.violation(in: history) }.first
        if case .invalid(let swept) = self.order {
            let read = reads.first { $0.operation == swept.witness.last }
            let explained = read?.explaining(swept, in: history) ?? swept
            found = found ?? explained
            if found?.witness.last != swept.witness.last {
                self.furtherViolations.append(explained)
            }
        }
        if let found {
            self.order = .invalid(found)
            self.sweep.verdict = self.order
        }
        let ofWatches = self.outcomes[.watch]?.violations ?? []
        for (index, violation) in ofWatches.enumerated() where violation.kind == .watchBookmarkable
        {
            self.outcomes[.watch]?.violations[index].sentence = violation.sentence(
                with: "sent a bookmark ahead of its events",
                in: history
            )
        }
    }
}

extension Violation {
    fileprivate func sentence(with predicate: String, in history: History) -> String {
        Violation(self.kind, "", predicate: predicate, messages: self.messages, in: history)
            .sentence
    }
}

extension APIReadEvent {
    /// A violation that the response shows by itself.
    fileprivate func violation(in history: History) -> Violation? {
        guard let version = self.pages.first else { return nil }
        func broken(_ kind: Violation.Kind, _ predicate: String, _ detail: String) -> Violation {
            Violation(
                kind,
                "\(self.request) \(detail)",
                predicate: predicate,
                witness: [self.operation],
                in: history
            )
        }
        let returned = "The response has resourceVersion \(version)."
        if [.notOlderThan, .exact].contains(self.match), version < self.requested {
            return broken(.staleRead, self.tooOld, returned)
        }
        if self.match == .exact, version > self.requested {
            return broken(
                .wrongAnswer,
                "answered a list with data newer than its exact resourceVersion",
                returned
            )
        }
        if let page = self.pages.firstIndex(where: { $0 != version }) {
            return broken(
                .wrongAnswer,
                "returned pages of one list with different resourceVersions",
                "Page 1 has resourceVersion \(version), but page \(page + 1) has \(self.pages[page])."
            )
        }
        let keys = history.keyValues(returnedBy: history.operations[self.operation]).map(\.key)
        for (key, next) in zip(keys, keys.dropFirst()) where key == next {
            return broken(
                .wrongAnswer,
                "returned an object twice in one list",
                "It has \"\(history.symbols.unpaddedText(of: key))\" twice."
            )
        }
        return nil
    }

    /// Adds the request to a violation that the sweep has found in its objects.
    fileprivate func explaining(_ violation: Violation, in history: History) -> Violation {
        guard [.lostWrite, .wrongAnswer, .neverWritten].contains(violation.kind) else {
            return violation
        }
        var predicate: String?
        if self.pages.count > 1 {
            predicate = "returned pages that contradict the writes before their list"
        } else if self.pages.isEmpty, self.match == .notOlderThan, violation.kind == .lostWrite {
            predicate = self.tooOld
        }
        return Violation(
            violation.kind,
            "\(self.request) \(violation.detail)",
            predicate: predicate,
            witness: violation.witness,
            in: history
        )
    }

    private var noun: String { self.pages.isEmpty ? "get" : "list" }

    private var tooOld: String {
        "answered a \(self.noun) with data older than its resourceVersion"
    }

    private var request: String {
        let pages = Figures.quantity(self.pages.count, "page")
        let parameters =
            switch self.match {
            case .mostRecent: "of \(pages)"
            case .continuation: "of \(pages), the first of them from an earlier list"
            case .any: "at any resourceVersion"
            case .notOlderThan: "at resourceVersion \(self.requested) or later"
            case .exact: "at exactly resourceVersion \(self.requested)"
            }
        return "Operation \(self.operation) is a \(self.noun) \(parameters)."
    }
}
