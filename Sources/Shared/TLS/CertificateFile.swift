/// The dates and the names of the certificates in a PEM file.
package struct CertificateFile: Sendable {
    /// The end of a certificate's validity.
    package struct End: Comparable, Sendable {
        /// Seconds since the epoch.
        package let time: Int
        package let text: String

        package static func < (left: Self, right: Self) -> Bool { left.time < right.time }
    }

    private let certificates: [Certificate]

    /// `path` names the content in errors.
    package init(content: [UInt8], path: String) throws(TLSError) {
        self.certificates = try PEM.certificates(content, path)
    }

    package init(_ path: String) throws(TLSError) {
        try self.init(content: try CredentialFile(path).content, path: path)
    }

    /// In the order of the file, and never empty.
    package var ends: [End] { self.certificates.map { End(time: $0.validity.end, text: $0.end) } }

    /// Whether its first certificate is valid for a name or an address.
    package func covers(_ host: String) -> Bool { self.certificates[0].isValid(for: host) }

    /// Whether it has the first certificate of another file.
    package func contains(_ other: CertificateFile) -> Bool {
        self.certificates.contains { $0.encoding == other.certificates[0].encoding }
    }

    /// Whether a certificate of another file has signed its own first one.
    package func isIssued(by authority: CertificateFile) -> Bool {
        authority.certificates.contains { self.certificates[0].library.isSigned(by: $0.library) }
    }
}
