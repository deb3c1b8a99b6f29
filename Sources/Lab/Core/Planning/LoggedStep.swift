/// A step that the lab has begun, with all that the planner knew when it chose that step.
package struct LoggedStep: Codable, Sendable, Hashable {
    package let goal: ClusterGoal
    package let observation: ObservedCluster
    /// The steps that the same command had taken before.
    package let earlierSteps: [PlannedStep]
    package let step: PlannedStep

    package init(
        _ step: PlannedStep,
        towards goal: ClusterGoal,
        in observation: ObservedCluster,
        after earlierSteps: [PlannedStep]
    ) {
        self.goal = goal
        self.observation = observation
        self.earlierSteps = earlierSteps
        self.step = step
    }
}
