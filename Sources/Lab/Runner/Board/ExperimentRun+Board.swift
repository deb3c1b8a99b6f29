import Experiments
import ClusterCommands
package import Reports
import Runs
import Supervision

extension ExperimentRun {
    /// Runs it to its verdict, and serves its board meanwhile.
    package func run(boardOn socket: BoardSocket) async throws -> RunReport {
        let board = LiveBoard(
            self.plan.cluster,
            in: ClusterDirectory(path: self.plan.directory.path),
            owner: .run(self.plan, BoardHistory(self.session)),
            consent: Consent(isGiven: true)
        )
        let server = try await BoardServer(on: socket, source: board)
        self.session.printer.say("board: \(server.url)")
        let following = Task { await board.follow() }
        defer { following.cancel() }
        do {
            let report = try await self.run()
            let verdict = report.sentence
            await board.end(
                "The run has ended, and its cluster is down. \(verdict) Its report is \(self.plan.directory.report)",
                report: report
            )
            await server.drain()
            return report
        } catch {
            await board.end(
                "The run has ended without a verdict, and its cluster is down: \(error)."
            )
            await server.drain()
            throw error
        }
    }
}
