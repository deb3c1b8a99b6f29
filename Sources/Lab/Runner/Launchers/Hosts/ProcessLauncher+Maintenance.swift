import Disks
import Clusters
package import ClusterModel
import Platform

extension ProcessLauncher {
    /// Runs a command with the directory and the variables of a member, in the namespace of `place`.
    package func output(
        of command: [String],
        for member: String,
        on place: String,
        adding variables: [EnvironmentVariable],
        title: String,
        within limit: Duration
    ) async throws -> String {
        try await CapturedCommand.output(
            of: self.plan(of: command, for: member, on: place, adding: variables),
            for: title,
            within: limit,
            endsChildren: true,
            outsideSyncs: self.disk(of: place)?.outsideSyncs
        )
    }
}
