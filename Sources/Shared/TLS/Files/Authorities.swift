import Glibc

/// The trusted certificates.
///
/// Each can end a chain, whether it is self-signed or not.
final class Authorities: Sendable {
    /// Read at the first use, from the places where Go looks on Linux.
    static let system = Authorities(systemFiles: Authorities.systemFiles())

    let pool: CertificatePool
    /// Their name in a message.
    let origin: String
    /// Describes the parts of a CA file that may have been meant as a CA, and are not trusted.
    let omissions: TLSError?
    /// The correct signatures of chains that led to these authorities.
    let signatures = KnownSignatures()

    /// As in etcd, a block's label does not matter.
    ///
    /// Blocks that are not usable certificates are skipped.
    init(_ path: String, _ content: [UInt8]) throws(TLSError) {
        let file = PEM(content)
        var certificates: [Certificate] = []
        var flaws = file.isDamaged ? ["a PEM block is damaged"] : []
        for (place, block) in file.blocks.enumerated() {
            do throws(Certificate.Malformed) {
                certificates.append(try Certificate.parse(block.bytes))
            } catch {
                guard block.label.hasSuffix("CERTIFICATE") else { continue }
                flaws.append("the certificate in block \(place + 1) is malformed: \(error.reason)")
            }
        }
        (self.pool, self.origin) = (CertificatePool(certificates), path)
        self.omissions =
            flaws.isEmpty ? nil : TLSError("\(path): \(flaws.prefix(8).joined(separator: "; "))")
        guard certificates.isEmpty else { return }
        if let block = file.blocks.first(where: \.isCertificate) {
            _ = try PEM.certificate(block, path)
        }
        throw PEM.noCertificate(in: path)
    }

    private init(systemFiles contents: [[UInt8]]) {
        // A distribution lists each CA in a bundle, in a file of its own and under a link.
        var (seenFiles, seenBlocks) = (Set<[UInt8]>(), Set<[UInt8]>())
        let blocks = contents.filter { seenFiles.insert($0).inserted }.flatMap { PEM($0).blocks }
            .filter { $0.isCertificate && !$0.hasHeaders && seenBlocks.insert($0.bytes).inserted }
        self.pool = CertificatePool(blocks.compactMap { try? Certificate.parse($0.bytes) })
        (self.origin, self.omissions) = ("the system CAs", nil)
    }

    private static let bundles = [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/ssl/ca-bundle.pem", "/etc/pki/tls/cacert.pem",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
    ]

    /// The content of the first bundle that exists, and of every file in the certificate directories.
    private static func systemFiles() -> [[UInt8]] {
        func variable(_ name: String) -> String? {
            getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
        }
        var contents: [[UInt8]] = []
        for path in variable("SSL_CERT_FILE").map({ [$0] }) ?? Self.bundles where contents.isEmpty {
            if let file = try? CredentialFile(path) { contents.append(file.content) }
        }
        let directories = variable("SSL_CERT_DIR") ?? "/etc/ssl/certs:/etc/pki/tls/certs"
        for directory in directories.split(separator: ":") {
            contents += Self.entries(of: String(directory)).compactMap {
                try? CredentialFile("\(directory)/\($0)", allowsPipe: false).content
            }
        }
        return contents
    }

    private static func entries(of directory: String) -> [String] {
        guard let stream = opendir(directory) else { return [] }
        defer { closedir(stream) }
        var names: [String] = []
        while let entry = readdir(stream) {
            let offset = MemoryLayout<dirent>.offset(of: \.d_name) ?? 0
            let name = (UnsafeRawPointer(entry) + offset).assumingMemoryBound(to: CChar.self)
            names.append(String(cString: name))
        }
        return names.sorted()
    }
}
