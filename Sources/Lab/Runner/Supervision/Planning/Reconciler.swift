package import Planning

/// The loop that observes a cluster, asks the planner, and performs its step.
package struct Reconciler {
    /// The time for which an obstacle may last that can pass by itself.
    private static let patience = Duration.seconds(10)

    private let observe: () async throws -> ObservedCluster
    private let perform: (PlannedStep) async throws -> Void

    package init(
        observe: @escaping () async throws -> ObservedCluster,
        perform: @escaping (PlannedStep) async throws -> Void
    ) {
        self.observe = observe
        self.perform = perform
    }

    /// - Throws: `PlanRefusal`, or the error of an observation or a step.
    package func reach(_ goal: ClusterGoal) async throws {
        var performed: [PlannedStep] = []
        var deadline = ContinuousClock.now + Self.patience
        while true {
            var decision = Planner.next(
                towards: goal,
                in: try await self.observe(),
                after: performed
            )
            if case .wait(let last) = decision, ContinuousClock.now >= deadline { decision = last }
            switch decision {
            case .done: return
            case .refuse(let refusal): throw refusal
            case .wait: try await Task.sleep(for: .milliseconds(200))
            case .perform(let step):
                try await self.perform(step)
                performed.append(step)
                deadline = .now + Self.patience
            }
        }
    }
}
