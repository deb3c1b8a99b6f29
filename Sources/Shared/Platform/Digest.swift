import CGcrypt

/// A hash that bytes are fed to, as the system's libgcrypt computes it.
package final class Digest {
    package enum Algorithm: Sendable {
        /// 20 bytes; for identifiers that others made of it, never for trust.
        case sha1
        case sha256

        fileprivate var number: Int32 {
            switch self {
            case .sha1: Int32(GCRY_MD_SHA1.rawValue)
            case .sha256: Int32(GCRY_MD_SHA256.rawValue)
            }
        }
    }

    private let handle: gcry_md_hd_t
    private let algorithm: Algorithm

    /// The library wants to be asked for its version before anything else.
    private static let isReady = gcry_check_version(nil) != nil

    package init(_ algorithm: Algorithm) {
        var handle: gcry_md_hd_t?
        guard Self.isReady, gcry_md_open(&handle, algorithm.number, 0) == 0, let handle else {
            preconditionFailure("libgcrypt does not compute \(algorithm)")
        }
        self.handle = handle
        self.algorithm = algorithm
    }

    deinit { gcry_md_close(self.handle) }

    package func update(_ bytes: UnsafeRawBufferPointer) {
        gcry_md_write(self.handle, bytes.baseAddress, bytes.count)
    }

    /// The hash of all that was fed; nothing may follow.
    package func finish() -> [UInt8] {
        let length = Int(gcry_md_get_algo_dlen(self.algorithm.number))
        let bytes = UnsafeRawBufferPointer(start: gcry_md_read(self.handle, 0), count: length)
        return Array(bytes)
    }

    package static func of(_ bytes: [UInt8], _ algorithm: Algorithm) -> [UInt8] {
        let digest = Digest(algorithm)
        bytes.withUnsafeBytes { digest.update($0) }
        return digest.finish()
    }
}
