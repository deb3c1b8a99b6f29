import Foundation
package import Histories

/// Reads a history file while it grows.
package struct HistoryTail {
    private static let partBytesMax = 1 << 20

    private let file: FileHandle?
    private var reader = HistoryReader()

    package init(path: String) {
        self.file = FileHandle(forReadingAtPath: path)
    }

    /// The complete lines that have been read.
    package var history: History { self.reader.history }

    /// Reads a part of the new bytes; false if there are none.
    package mutating func readPart() throws -> Bool {
        guard let part = try self.file?.read(upToCount: Self.partBytesMax), !part.isEmpty else {
            return false
        }
        try self.reader.feed([UInt8](part))
        return true
    }
}
