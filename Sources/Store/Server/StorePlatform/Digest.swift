import COpenSSL

/// An incremental hash, computed by OpenSSL.
package final class Digest {
    package enum Algorithm: Sendable {
        /// 20 bytes. Only for etcd's member and cluster IDs, never for security.
        case sha1
        case sha256
    }

    private let context: OpaquePointer

    package init(_ algorithm: Algorithm) {
        let method = algorithm == .sha1 ? EVP_sha1() : EVP_sha256()
        guard let context = EVP_MD_CTX_new(), EVP_DigestInit_ex(context, method, nil) == 1 else {
            preconditionFailure("OpenSSL does not provide \(algorithm)")
        }
        self.context = context
    }

    deinit { EVP_MD_CTX_free(self.context) }

    package func update(_ bytes: UnsafeRawBufferPointer) {
        let status = EVP_DigestUpdate(self.context, bytes.baseAddress, bytes.count)
        precondition(status == 1, "OpenSSL failed to hash \(bytes.count) bytes")
    }

    /// Returns the hash, after which the digest cannot be updated.
    package func finish() -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
        var length: UInt32 = 0
        let status = EVP_DigestFinal_ex(self.context, &bytes, &length)
        precondition(status == 1, "OpenSSL failed to finish a hash")
        return Array(bytes.prefix(Int(length)))
    }

    package static func of(_ bytes: [UInt8], _ algorithm: Algorithm) -> [UInt8] {
        let digest = Digest(algorithm)
        bytes.withUnsafeBytes { digest.update($0) }
        return digest.finish()
    }
}
