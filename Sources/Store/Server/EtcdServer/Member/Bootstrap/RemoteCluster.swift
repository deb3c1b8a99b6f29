import Basics
import DataDirectories
import HTTP
import NIOCore
import NIOHTTP1
import PeerTransport
import ReplicaCore
import Storage

/// The cluster that a member is to join, as its members describe it.
struct RemoteCluster {
    let clusterID: UInt64
    let ownID: UInt64
    let members: [ClusterMember]

    /// Asks the members of the initial cluster and believes the first of them that answers.
    ///
    /// Members' ids and the cluster's come from the answer; names come from the initial cluster,
    /// which must agree with the answer in number and URLs.
    static func find(
        _ configuration: ServerConfiguration,
        _ loop: any EventLoop
    ) throws -> RemoteCluster {
        let own = configuration.advertisePeerURLs.map(\.text)
        let others = configuration.initialCluster.peerURLs(besides: configuration.name)
        let urls = try others.filter { !own.contains($0) }.map { try MemberURL(peer: $0) }
        let timeout = Self.timeout(configuration)
        let survey = try PeerSurvey(urls, tls: configuration.peerTLS, timeout: timeout, loop)
        guard let answer = survey.answers.first else {
            throw ProgramError(
                "cannot fetch cluster info from peer urls: could not retrieve cluster "
                    + "information from the given URLs"
            )
        }
        try self.checkVersion(answer.url, configuration, loop)
        let found = try self.match(configuration, answer.clusterID, answer.members)
        let joiner = WALMetadata(nodeID: found.ownID, clusterID: found.clusterID)
        try BootstrapChecks.checkNeverStarted(joiner, .empty, survey, configuration)
        return found
    }

    private static func match(
        _ configuration: ServerConfiguration,
        _ clusterID: UInt64,
        _ remote: [ClusterMember]
    ) throws -> RemoteCluster {
        let initial = configuration.initialCluster
        let members: [ClusterMember]
        do throws(ClusterError) {
            members = try Joining.match(initial.unidentified, remote, isSame: self.isSame)
        } catch {
            throw ProgramError("error validating peerURLs \(initial.text): \(error)")
        }
        guard let own = members.first(where: { $0.name == configuration.name }) else {
            throw ProgramError(
                "error validating peerURLs \(initial.text): unmatched member while checking PeerURLs "
                    + "(\(configuration.name))"
            )
        }
        return RemoteCluster(clusterID: clusterID, ownID: own.id, members: members)
    }

    /// How long a member is waited for, and so how long a frozen one delays the join.
    private static func timeout(_ configuration: ServerConfiguration) -> TimeAmount {
        max(.seconds(5), .milliseconds(Int64(configuration.distantAnswerMilliseconds)))
    }

    /// Whether two lists of URLs lead to the same places, a name standing for its address.
    private static func isSame(_ left: [String], _ right: [String]) -> Bool {
        func places(_ texts: [String]) -> [String] {
            texts.map { (try? MemberURL(parsing: $0))?.resolved ?? $0 }.sorted()
        }
        return left == right || places(left) == places(right)
    }

    /// A member must not be older than the cluster it joins.
    private static func checkVersion(
        _ url: MemberURL,
        _ configuration: ServerConfiguration,
        _ loop: any EventLoop
    ) throws {
        guard
            let response = try? HTTPClient.get(
                url,
                path: "/version",
                tls: configuration.peerTLS,
                timeout: Self.timeout(configuration),
                on: loop
            )
            .wait(),
            let answer = VersionAnswer(parsing: response.body),
            let cluster = ClusterVersion(answer.cluster),
            let own = ClusterVersion(configuration.compatibility.clusterVersion)
        else { return }
        guard (cluster.major, cluster.minor) <= (own.major, own.minor) else {
            throw ProgramError(
                "incompatible with current running cluster: it has version \(answer.cluster), "
                    + "this member \(configuration.compatibility.serverVersion)"
                    + cluster.compatibilityAdvice
            )
        }
    }
}
