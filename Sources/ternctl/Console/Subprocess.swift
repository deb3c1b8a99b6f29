import Platform

/// A user's command, run for a change or under a lock; its output is this program's.
enum Subprocess {
    /// Runs it to its end, with some more variables; it does not outlive this program.
    static func run(
        _ words: [String],
        adding variables: [String: String]
    ) async throws -> ProcessExit {
        var plan = ProcessPlan(words[0], Array(words.dropFirst()))
        // No variable holds a zero byte.
        plan.environment = Environment.all()
            .merging(variables.mapValues { String($0.prefix { $0 != "\0" }) }) { $1 }
        (plan.standardOutput, plan.standardError) = (.inherit, .inherit)
        // So that a terminal's Ctrl-C reaches it too.
        plan.leadsSession = false
        return try await ChildProcess.start(plan).wait()
    }
}
