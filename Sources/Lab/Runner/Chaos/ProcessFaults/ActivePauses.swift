import Basics
package import Faults

/// What lets members run on that pauses hold, for those who would rather name the member than the
/// fault.
package struct ActivePauses: Sendable {
    /// The pauses that hold nobody else: they are to be healed.
    package private(set) var ending: [FaultRecord] = []
    /// The pauses that go on holding others, and whom.
    package private(set) var lasting: [(fault: FaultRecord, members: [String])] = []
    /// The members to be woken in spite of them.
    package private(set) var woken: [String] = []

    /// Finds the pauses among `active` that hold any of these members.
    ///
    /// - Parameters:
    ///   - names: Whom to let run on.
    ///   - active: The faults in force.
    ///   - frozen: Who stands still; a pause may also have hit members that were woken or ended since.
    ///   - members: Everybody.
    /// - Throws: When one is unknown, or when none of them is paused.
    package init(
        holding names: [String],
        among active: [FaultRecord],
        frozen: Set<String>,
        members: [String]
    ) throws(ChaosError) {
        if let unknown = names.first(where: { !members.contains($0) }) {
            throw ChaosError(
                .unusable,
                "unpause \(unknown)",
                Suggestion.unknownMemberMessage(unknown, among: members)
            )
        }
        for fault in active where fault.requestedEnd == nil {
            guard fault.fault.process?.effect == .freeze else { continue }
            let held = fault.resolved.filter { frozen.contains($0) }
            let others = held.filter { !names.contains($0) }
            if held.count == others.count { continue }
            if others.isEmpty {
                self.ending.append(fault)
            } else {
                self.lasting.append((fault, others))
                self.woken += held.filter { names.contains($0) && !self.woken.contains($0) }
            }
        }
        guard !self.ending.isEmpty || !self.lasting.isEmpty else {
            let whom = names.isEmpty ? "@all" : names.joined(separator: " ")
            throw ChaosError(.unusable, "unpause \(whom)", "it is not paused by a fault")
        }
    }

    /// One sentence for each pause that goes on.
    package var notes: [String] {
        self.lasting.map { fault, members in
            "note: fault \(fault.id) (\(fault.fault)) still keeps \(members.joined(separator: ", "))"
                + " paused; end it with tern heal \(fault.id)"
        }
    }
}

extension ChaosError {
    /// It must be said which of several faults is meant.
    package static func severalActive(_ faults: [FaultRecord]) -> ChaosError {
        let list = faults.map { "\($0.id) (\($0.fault))" }.joined(separator: ", ")
        return ChaosError(
            .unusable,
            "several faults are active",
            "\(list); give a fault number or --all"
        )
    }
}
