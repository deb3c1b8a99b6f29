package import Planning

/// The loop that observes a cluster, asks the planner, logs its step, and performs it.
package struct Reconciler {
    /// The time for which an obstacle may last that can pass by itself.
    var patience = Duration.seconds(10)

    private let directory: ClusterDirectory?
    private let observe: () async throws -> ObservedCluster
    private let perform: (PlannedStep) async throws -> Void

    /// Without a directory, it logs nothing.
    package init(
        in directory: ClusterDirectory?,
        observe: @escaping () async throws -> ObservedCluster,
        perform: @escaping (PlannedStep) async throws -> Void
    ) {
        self.directory = directory
        self.observe = observe
        self.perform = perform
    }

    /// - Throws: `PlanRefusal`, or the error of an observation or a step.
    package func reach(_ goal: ClusterGoal) async throws {
        var performed: [PlannedStep] = []
        var deadline = ContinuousClock.now + self.patience
        while true {
            let observation = try await self.observe()
            let decision = Planner.next(towards: goal, in: observation, after: performed)
            switch ContinuousClock.now < deadline ? decision : decision.withoutWaiting {
            case .done: return
            case .refuse(let refusal): throw refusal
            case .wait: try await Task.sleep(for: .milliseconds(50))
            case .perform(let step):
                self.directory?.log(
                    LoggedStep(step, towards: goal, in: observation, after: performed)
                )
                try await self.perform(step)
                performed.append(step)
                deadline = .now + self.patience
            }
        }
    }
}
