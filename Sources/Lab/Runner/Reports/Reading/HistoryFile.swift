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
            throw Self.notAHistory(file, "the first line is not a history header")
        } catch let error as HistoryError {
            throw Self.notAHistory(file, "\(error)")
        } catch {
            throw UnusableFile("cannot read \(file): \(error).", exitCode: 3)
        }
        throw isEmpty
            ? UnusableFile("\(file) is empty. Give a file that tern run recorded.")
            : Self.notAHistory(file, "the header line is incomplete")
    }

    private static func notAHistory(_ file: String, _ reason: String) -> UnusableFile {
        UnusableFile(
            "\(file) is not a valid history: \(reason). Give the history.jsonl of a run, or use"
                + " --format for a file from another tool."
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
