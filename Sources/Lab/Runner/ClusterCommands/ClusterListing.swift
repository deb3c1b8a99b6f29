package import Supervision

package struct ClusterListing: Codable, Hashable, Sendable {
    package enum State: String, Codable, Sendable {
        /// Its supervisor answers.
        case up
        /// Its supervisor is there but does not answer.
        case silent
        /// Its supervisor was killed, or the machine restarted: tern down or tern up cleans up.
        case crashed
        /// It was taken down; its data is still there.
        case down
        /// Its units stay on their hosts; a supervisor attaches for each command.
        case installed
    }

    package var name: String
    package var state: State
    package var directory: String
    package var record: SupervisorRecord?
    /// What its supervisor says, when it answers.
    package var status: ClusterStatus?

    package static func of(_ name: String, at directory: ClusterDirectory) async -> ClusterListing {
        var listing = ClusterListing(name: name, state: .down, directory: directory.path)
        switch directory.supervision() {
        case .none:
            break
        case .stale(let record):
            listing.state = .crashed
            listing.record = record
        case .running(let record):
            listing.record = record
            listing.status = try? await directory.client.status()
            listing.state = listing.status == nil ? .silent : .up
        }
        if listing.status == nil, directory.isInstalled { listing.state = .installed }
        return listing
    }
}
