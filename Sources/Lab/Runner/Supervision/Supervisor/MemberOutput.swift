import Foundation
package import LabEvents
import Platform

/// A member's log.
package struct MemberOutput {
    /// The log lines of an installed snapshot: `ternd`, etcd 3.5 and later, and etcd 3.4.
    static let snapshotMarks = [
        "installed snapshot", "applied snapshot", "finished applying incoming snapshot",
    ]
    /// Go prints the stacks of all goroutines below a fatal error.
    private static let endBytesMax = 4 << 20
    private static let lineBytesMax = 400

    private let bytes: Data
    package let isRotated: Bool

    package init(path: String) {
        let older = try? Files.read("\(path).1")
        self.isRotated = older != nil
        self.bytes = Data((older ?? []) + ((try? Files.read(path)) ?? []))
    }

    /// The last lines between two offsets.
    package func lines(from start: Int = 0, to end: Int = .max) -> LogLines {
        let part = [UInt8](self.bytes.prefix(end).dropFirst(start).suffix(Self.endBytesMax))
        let lines = part.split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }
        return LogLines(
            lines: lines.map { String(decoding: $0.prefix(Self.lineBytesMax), as: UTF8.self) }
        )
    }

    package func count(of symptom: SymptomEvent.Kind) -> Int {
        let marks =
            switch symptom {
            case .expiredCertificate: ["certificate has expired", "expired certificate"]
            case .installedSnapshot: Self.snapshotMarks
            }
        var count = 0
        for mark in marks {
            var rest = self.bytes
            while let found = rest.range(of: Data(mark.utf8)) {
                count += 1
                rest = rest[found.upperBound...]
            }
        }
        return count
    }
}
