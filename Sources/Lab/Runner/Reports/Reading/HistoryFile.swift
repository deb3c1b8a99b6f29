import Foundation
package import Histories

package enum HistoryFile {
    /// How much is read at once.
    private static let partMax = 1 << 22

    /// Reads it; every way in which it is no history has its own sentence.
    package static func read(_ file: String) throws(UnusableFile) -> History {
        guard let handle = FileHandle(forReadingAtPath: file) else {
            throw UnusableFile.unopened(file)
        }
        defer { try? handle.close() }
        var reader = HistoryReader()
        var isEmpty = true
        var hasHeader = false
        do {
            while let part = try handle.read(upToCount: Self.partMax), !part.isEmpty {
                if isEmpty { hasHeader = Self.beginsWithHeader(part) }
                isEmpty = false
                try reader.feed([UInt8](part))
            }
            let history = try reader.finish()
            if reader.version != nil { return history }
        } catch is HistoryError where !hasHeader {
            throw UnusableFile(
                "\(file) is no history: its first line is no history's header. Name the"
                    + " history.jsonl of a run, or its --format if something other than tern run"
                    + " recorded it."
            )
        } catch let error as HistoryError {
            throw UnusableFile(
                "\(file) is no history: \(error). If something other than tern run recorded it, name"
                    + " its --format."
            )
        } catch {
            throw UnusableFile("\(file) cannot be read: \(error).", exitCode: 3)
        }
        throw UnusableFile(
            isEmpty
                ? "\(file) is empty. Name a file that tern run recorded."
                : "\(file) is no history: it has no whole header line. If something other than tern"
                    + " run recorded it, name its --format."
        )
    }

    private static func beginsWithHeader(_ part: Data) -> Bool {
        let line = String(
            decoding: part.prefix(4096).prefix { $0 != UInt8(ascii: "\n") },
            as: UTF8.self
        )
        return line.drop { $0 == "\u{FEFF}" }.hasPrefix("{") && line.contains("\"header\"")
    }
}
