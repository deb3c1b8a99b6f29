import Basics
import HTTP
import NIOCore
import PeerTransport
import ReplicaCore
import TLS

/// What members say of their cluster to one that does not take part in it yet.
struct PeerSurvey {
    struct Answer: Sendable {
        let url: MemberURL
        let clusterID: UInt64
        let members: [ClusterMember]
        /// See `TokenHash`.
        let tokenHash: String?
        let origin: LogOrigin?
    }

    /// Those who answered, in the order in which they were named.
    var answers: [Answer] = []
    /// Those who took the connection and said nothing.
    ///
    /// A member that reads its data does so until it serves. One that is about to found a cluster, or
    /// none at all, refuses or closes the connection.
    var silent: [MemberURL] = []

    /// Asks all of them at once, each for `timeout` at most.
    init(_ urls: [MemberURL], tls: TLSContext?, timeout: TimeAmount, _ loop: any EventLoop) throws {
        let asked = urls.map {
            HTTPClient.get($0, path: "/members", tls: tls, timeout: timeout, on: loop)
        }
        let results = try EventLoopFuture.whenAllComplete(asked, on: loop).wait()
        for (url, result) in zip(urls, results) {
            switch result {
            case .success(let response):
                guard let answer = Answer(url, response) else { continue }
                self.answers.append(answer)
            case .failure(let error as HTTPError) where error.isSilence:
                self.silent.append(url)
            case .failure: break
            }
        }
    }

    /// Reads the answer to `GET /members`; nil when it is none of a member's.
    static func members(_ response: HTTPResponse) -> [ClusterMember]? {
        guard response.status == 200, let members = try? ClusterMember.decodeList(response.body),
            !members.isEmpty
        else { return nil }
        return members
    }
}

extension PeerSurvey.Answer {
    fileprivate init?(_ url: MemberURL, _ response: HTTPResponse) {
        guard let members = PeerSurvey.members(response),
            let id = response.header("X-Etcd-Cluster-ID").flatMap({ UInt64($0, radix: 16) })
        else { return nil }
        let tokenHash = response.header(TokenHash.header)
        self.init(
            url: url,
            clusterID: id,
            members: members,
            tokenHash: tokenHash,
            origin: LogOrigin(response)
        )
    }
}
