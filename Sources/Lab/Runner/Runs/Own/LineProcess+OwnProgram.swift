import ClusterModel
import Launchers
import Platform

/// What the generator and the checker of a user-defined workload have in common.
extension LineProcess {
    init(
        running program: Service,
        variables: [String: String] = [:],
        standardInput: ProcessPlan.Stream?,
        logPath: String
    ) async throws {
        let environment = Environment.all().merging(variables) { $1 }
        let plan = ProcessPlan(
            program.command[0],
            Array(program.command.dropFirst()),
            environment: environment,
            workingDirectory: program.directory
        )
        try Files.makeDirectories(Files.parent(of: logPath))
        try await self.init(plan, log: MemberLog(path: logPath), standardInput: standardInput)
    }

    /// The last line of its error output as the end of a sentence; empty if there is none.
    static func exitReason(inLog path: String) async -> String {
        let words = (try? await ExitReason.spoken(logAt: path)) ?? ""
        return words.isEmpty ? "" : "; its error output ends with: \(words)"
    }
}
