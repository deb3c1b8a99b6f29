import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// Something that a reader would take as tested, although it was not.
///
/// Every form of output states the caveats of its runs.
package struct Caveat: Sendable, Hashable, Codable {
    package struct Kind: RawRepresentable, Sendable, Hashable, Codable {
        package static let omittedSteps = Self(rawValue: "omittedSteps")
        package static let idleSteps = Self(rawValue: "idleSteps")
        package static let shortenedSteps = Self(rawValue: "shortenedSteps")
        package static let delayedStart = Self(rawValue: "delayedStart")
        package static let untestedFiles = Self(rawValue: "untestedFiles")
        package static let uncheckedIsolation = Self(rawValue: "uncheckedIsolation")
        package static let uncheckedFailover = Self(rawValue: "uncheckedFailover")
        package static let uncomparedMembers = Self(rawValue: "uncomparedMembers")
        package static let partialJump = Self(rawValue: "partialJump")
        package static let partialDiskFault = Self(rawValue: "partialDiskFault")
        package static let suspectChecker = Self(rawValue: "suspectChecker")
        package static let substituteStore = Self(rawValue: "substituteStore")

        package let rawValue: String

        package init(rawValue: String) { self.rawValue = rawValue }
    }

    package static let uncheckedIsolation = Self(
        kind: .uncheckedIsolation,
        sentence: "The promised isolation was not checked, because that needs the workload append."
    )
    package static let uncheckedFailover = Self(
        kind: .uncheckedFailover,
        sentence:
            "failoverTime only set the length of the faults, and was not checked."
    )
    package static let substituteStore = Self(
        kind: .substituteStore,
        sentence:
            "No etcd was found, so ternd runs in its place, with other timing and other bugs; choose one with --store."
    )

    package let kind: Kind
    package let sentence: String
}

extension RunEvaluation {
    package var caveats: [Caveat] {
        let history = self.analysis.history
        let idle = self.analysis.faults.first { $0.outcome == .effective && $0.isUnverified }
        let lacksTransactions = history[.promisedIsolation] != nil && !self.model.hasTransactions
        return [
            idle.map {
                Caveat(
                    kind: .idleSteps,
                    sentence: "The step \"\($0.fault)\" was not seen to take effect."
                )
            },
            self.omissions.map { Caveat(kind: .omittedSteps, sentence: $0) },
            self.shortenedSteps,
            MappedFilesEvent.sentence(on: history).map {
                Caveat(kind: .untestedFiles, sentence: $0)
            },
            DigestComparison(of: history).omission.map {
                Caveat(kind: .uncomparedMembers, sentence: $0)
            },
            self.delayedStart,
            self.partialJump,
            self.partialDiskFault,
            self.suspectChecker,
            lacksTransactions ? .uncheckedIsolation : nil,
            history[.substituteStore] == nil ? nil : .substituteStore,
        ].compactMap(\.self)
    }

    /// The caveats that the account of the faults does not include.
    var caveatSentences: [String] { self.caveats.filter { $0.kind != .idleSteps }.map(\.sentence) }

    /// Nil unless the delays of the members' starts are long enough to distort the figures.
    package var delayedStart: Caveat? {
        let length = self.analysis.startDelays.length
        guard length > LabDelay.lengthMax else { return nil }
        return Caveat(
            kind: .delayedStart,
            sentence:
                "The lab kept members down for up to \(SpanText.rounded(length)) to read or copy their files,"
                + " which can change the times and the failed requests."
        )
    }

    private var shortenedSteps: Caveat? {
        let all = ShortenedStep.all(in: self.analysis)
        guard let longest = all.max(by: { $0.lostTime < $1.lostTime }) else { return nil }
        let others =
            all.count > 1
            ? " The load also ended too early for \(Figures.quantity(all.count - 1, "other step"))."
            : ""
        return Caveat(kind: .shortenedSteps, sentence: "\(longest.clause).\(others)")
    }

    private var partialJump: Caveat? {
        self.sentences(on: \.gapsOfJump).map {
            Caveat(kind: .partialJump, sentence: "\($0) The lab may have stalled that member.")
        }
    }

    private var partialDiskFault: Caveat? {
        self.sentences(on: \.gapsOfDiskFault).map { Caveat(kind: .partialDiskFault, sentence: $0) }
    }

    /// Names each difference from the real fault once, with the first fault that had it; nil if there is none.
    private func sentences(on gaps: (FaultRecord) -> [ProbeResult]) -> String? {
        var named: Set<String> = []
        let sentences = self.analysis.faults.compactMap { fault -> String? in
            let details = gaps(fault).map(\.detail).filter { named.insert($0).inserted }
            guard !details.isEmpty else { return nil }
            return "In \(fault.title), \(details.joined(separator: ", and ").escapingControls)."
        }
        return sentences.isEmpty ? nil : sentences.joined(separator: " ")
    }

    /// No answer at all can prove a violation, so such a checker takes an unknown outcome for a known one.
    private var suspectChecker: Caveat? {
        let properties = self.analysis.history.events(of: PropertyEvent.self).map(\.event)
        return properties.first(where: \.needsNoAnswer).map {
            Caveat(
                kind: .suspectChecker,
                sentence:
                    "The checker may be wrong: it also finds \($0.quotedName) violated if every outcome is unknown."
                    + " An operation with an unknown outcome may or may not have taken effect."
            )
        }
    }

    /// The parts of the schedule that did not happen as planned.
    private var omissions: String? {
        let skipped = self.analysis.history.events(of: NoteEvent.self).count {
            $0.event.skipped != nil
        }
        let unsupported = self.analysis.history.events(of: UnsupportedEvent.self).count
        let missed = self.analysis.faults.count(where: \.missedItsPoint)
        let late = self.analysis.faults.count(where: \.missedItsCondition)
        let parts = [
            skipped > 0 ? "skipped \(Figures.quantity(skipped, "optional fault"))" : nil,
            unsupported > 0 ? "left out \(Figures.quantity(unsupported, "step"))" : nil,
            missed > 0 ? "missed \(Figures.quantity(missed, "crash point"))" : nil,
            late > 0 ? "missed \(Figures.quantity(late, "condition"))" : nil,
        ].compactMap(\.self)
        return parts.isEmpty ? nil : "The run \(parts.joined(separator: " and "))."
    }
}
