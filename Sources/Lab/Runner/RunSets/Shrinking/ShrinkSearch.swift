/// The greedy search for a smaller failing case, for simulated and for real runs.
package struct ShrinkSearch<Candidate: Sendable>: Sendable {
    /// Proposes smaller cases, the most promising first.
    package typealias Step = (Candidate) -> [Candidate]

    package private(set) var smallest: Candidate

    /// Repeats each step while one of its proposals fails, and all steps until none does.
    ///
    /// `fails` runs a case, and returns nil when the budget is spent.
    package mutating func shrink(
        by steps: [Step],
        fails: (Candidate) async throws -> Bool?
    ) async rethrows {
        var isSmaller = true
        while isSmaller {
            isSmaller = false
            for step in steps {
                var proposals = step(self.smallest)[...]
                while let proposal = proposals.popFirst() {
                    guard let hasFailed = try await fails(proposal) else { return }
                    guard hasFailed else { continue }
                    (self.smallest, isSmaller) = (proposal, true)
                    proposals = step(proposal)[...]
                }
            }
        }
    }

    package init(smallest: Candidate) { self.smallest = smallest }
}
