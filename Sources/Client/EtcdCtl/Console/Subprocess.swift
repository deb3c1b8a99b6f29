import Platform

/// A user's command, run for a change or under a lock; its output is this program's.
enum Subprocess {
    /// Runs it to its end, with some more variables; it does not outlive this program.
    ///
    /// With `isEnded` it is sent SIGTERM when the task is cancelled, and still waited for.
    static func run(
        _ words: [String],
        adding variables: [String: String],
        isEnded: Bool = false
    ) async throws -> ProcessExit {
        var plan = ProcessPlan(words[0], Array(words.dropFirst()))
        // No variable holds a zero byte.
        plan.environment = Environment.all()
            .merging(variables.mapValues { String($0.prefix { $0 != "\0" }) }) { $1 }
        (plan.standardOutput, plan.standardError) = (.inherit, .inherit)
        // So that a terminal's Ctrl-C reaches it too.
        plan.leadsSession = false
        let child = try await ChildProcess.start(plan)
        return await withTaskCancellationHandler {
            await child.wait()
        } onCancel: {
            if isEnded { child.signal(Signals.terminate) }
        }
    }
}
