import COpenSSL
import Synchronization

/// The signatures on certificates that were found correct, so that they need not be computed again.
///
/// Whether one certificate has signed another depends on their bytes alone. Every other rule, such as
/// validity and revocation, is applied in each handshake. Only the links of chains that end in a trusted
/// certificate are added, so a stranger's own certificates displace nothing.
final class KnownSignatures: Sendable {
    /// Stands for every byte of a certificate and of its issuer.
    struct Link: Hashable {
        private var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))

        /// Nil if OpenSSL has no memory.
        init?(_ child: Certificate, _ issuer: Certificate) {
            // An encoding begins with its length, so no other pair gives the same bytes.
            let both = child.encoding + issuer.encoding
            guard EVP_Digest(both, both.count, &self.digest, nil, EVP_sha256(), nil) == 1 else {
                ERR_clear_error()
                return nil
            }
        }
    }

    private let links = Mutex<Set<Link>>([])

    private static let linksMax = 1024

    func contains(_ link: Link) -> Bool { self.links.withLock { $0.contains(link) } }

    /// Forgets all others if there is no room.
    func insert(_ link: Link) {
        self.links.withLock { links in
            if links.insert(link).inserted, links.count > Self.linksMax { links = [link] }
        }
    }
}
