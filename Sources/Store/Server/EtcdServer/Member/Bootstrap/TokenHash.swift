import Basics
import DataDirectories

/// Evidence of the token with which a running cluster was bootstrapped, sent with `GET /members`.
///
/// A configured token proves nothing alone: a member that joined, or was restored, may have any. So only a
/// member whose ID derives from its token sends the header. etcd never does.
enum TokenHash {
    static let header = "X-Tern-Token-Hash"

    static func of(_ token: String) -> String {
        String(Identity.foundingMember(peerURLs: [], token: token), radix: 16)
    }

    /// The header's value for the member `id`; nil if its ID does not derive from its token.
    static func proven(by id: UInt64, _ configuration: ServerConfiguration) -> String? {
        let token = configuration.clusterToken
        let urls = configuration.advertisePeerURLs.map(\.text)
        return Identity.foundingMember(peerURLs: urls, token: token) == id ? self.of(token) : nil
    }
}
