import Basics
import COpenSSL

/// The blocks of a PEM file, as Go's `encoding/pem` finds them: text and damaged blocks are skipped.
package struct PEM {
    struct Block {
        let label: String
        let hasHeaders: Bool
        let bytes: [UInt8]

        var isCertificate: Bool { self.label == "CERTIFICATE" || self.label == "X509 CERTIFICATE" }
    }

    private(set) var blocks: [Block] = []
    /// Whether the file ends inside a block, as it does while it is being written.
    private(set) var isTruncated = false
    /// Whether a damaged block was skipped.
    private(set) var isDamaged = false

    private static let begin = Array("-----BEGIN ".utf8)
    private static let end = Array("-----END ".utf8)
    private static let dashes = Array("-----".utf8)

    init(_ content: [UInt8]) {
        var open: (label: ArraySlice<UInt8>, hasHeaders: Bool, body: [UInt8])?
        var markers = 0
        for var line in content.split(separator: 0x0A, omittingEmptySubsequences: false) {
            if let text = try? TextDecoder.line(line) { line = text[...] }
            while let last = line.last, Self.isSpace(last) { line = line.dropLast() }
            if line.starts(with: Self.begin) || line.starts(with: Self.end) { markers += 1 }
            if let label = Self.label(of: line, after: Self.begin) {
                open = (label, false, [])
            } else if let label = Self.label(of: line, after: Self.end) {
                guard let block = open.take(), block.label == label,
                    let bytes = Self.decodeBase64(block.body)
                else { continue }
                let name = String(decoding: label, as: UTF8.self)
                self.blocks.append(Block(label: name, hasHeaders: block.hasHeaders, bytes: bytes))
            } else if open?.body.isEmpty == true, line.contains(UInt8(ascii: ":")) {
                open?.hasHeaders = true
            } else {
                open?.body += line.filter { !Self.isSpace($0) }
            }
        }
        self.isTruncated = open != nil
        self.isDamaged = markers != 2 * self.blocks.count
    }

    /// All certificates of a file; throws if there is none, or if one is malformed.
    static func certificates(_ content: [UInt8], _ path: String) throws(TLSError) -> [Certificate] {
        let file = PEM(content)
        let blocks = file.blocks.filter(\.isCertificate)
        guard !blocks.isEmpty, !file.isTruncated else { throw Self.noCertificate(in: path) }
        return try blocks.map { block throws(TLSError) in try Self.certificate(block, path) }
    }

    static func certificate(_ block: Block, _ path: String) throws(TLSError) -> Certificate {
        do {
            return try Certificate.parse(block.bytes)
        } catch {
            throw TLSError("\(path) contains a malformed certificate: \(error.reason)")
        }
    }

    static func noCertificate(in path: String) -> TLSError {
        TLSError("\(path) contains no valid PEM certificate")
    }

    /// Lets one of OpenSSL's functions read the bytes.
    package static func reading<Value>(
        _ content: [UInt8],
        _ read: (OpaquePointer?) -> Value
    ) -> Value {
        // One byte more, so that an empty file has an address too.
        (content + [0]).withUnsafeBytes { bytes in
            let source = BIO_new_mem_buf(bytes.baseAddress, Int32(content.count))
            defer { BIO_free(source) }
            return read(source)
        }
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 9 || byte == 13 }

    private static func label(
        of line: ArraySlice<UInt8>,
        after marker: [UInt8]
    ) -> ArraySlice<UInt8>? {
        guard line.starts(with: marker) else { return nil }
        let rest = line.dropFirst(marker.count)
        return rest.suffix(5).elementsEqual(Self.dashes) ? rest.dropLast(5) : nil
    }

    private static func decodeBase64(_ text: [UInt8]) -> [UInt8]? {
        // OpenSSL takes "=" for a zero wherever it stands.
        let padding = text[(text.firstIndex(of: UInt8(ascii: "=")) ?? text.endIndex)...]
        guard text.count.isMultiple(of: 4), padding.count <= 2,
            padding.allSatisfy({ $0 == UInt8(ascii: "=") })
        else { return nil }
        var bytes = [UInt8](repeating: 0, count: text.count / 4 * 3)
        let count = bytes.count - padding.count
        guard text.isEmpty || EVP_DecodeBlock(&bytes, text, Int32(text.count)) >= count else {
            return nil
        }
        return Array(bytes[..<count])
    }
}
