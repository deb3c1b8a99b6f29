/// A process beside the members: a dependency of the store, or an instance of the user's program.
package struct Service: Codable, Hashable, Sendable {
    /// The conditions for being ready; without any, a service is ready when it has started.
    package struct Readiness: Codable, Hashable, Sendable {
        /// A text in a line of its output.
        package var output: String?
        /// A command that must exit with status 0.
        package var command: [String] = []
        /// A loopback port whose `/readyz` must answer with 200, over TLS.
        package var port: Int?
        /// The paths of the client certificate and its key for that request.
        package var certificate: String?
        package var key: String?
        package var timeout = Duration.seconds(60)

        package init() {}

        package var hasConditions: Bool {
            self.output != nil || self.port != nil || !self.command.isEmpty
        }
    }

    /// The most `tern:` lines of a run's programs that are recorded.
    package static let linesMax = 200_000

    package var name = ""
    package var command: [String] = []
    /// The working directory.
    package var directory = "."
    /// Added to the environment of the lab.
    package var environment: [EnvironmentVariable] = []
    package var readiness = Readiness()
    package var restart = RestartPolicy.no
    /// A text that makes a line of its output an event.
    package var announcement: String?

    package init(name: String = "") { self.name = name }
}

extension ResolvedCluster {
    package var dependencyNames: [String] { (self.dependencies ?? []).map(\.name) }

    /// The directory for the data of a dependency, which is deleted with the members' data.
    package func dataDirectory(of service: Service) -> String {
        "\(self.dataDirectory(ofNew: service.name, isLocal: true))/\(StoreProfile.ownDirectory)"
    }
}
