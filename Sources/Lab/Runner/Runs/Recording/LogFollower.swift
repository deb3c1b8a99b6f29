package import Foundation

/// Reads a member's log as it grows, across its rotations.
package struct LogFollower {
    /// A longer line is passed on in parts, each of which repeats the end of the one before it.
    private static let lineBytesMax = 1 << 20
    private static let overlapBytes = 4_096

    private let path: String
    private var file: FileHandle?
    /// The bytes after the last line end.
    private var rest = Data()
    /// Whether a part may have been missed, because the log rotated twice between two reads or was unreadable.
    package private(set) var isIncomplete = false
    /// Whether `rest` lacks the start of its line.
    private var isRestSplit = false
    /// Whether the first and the last of the latest lines are only parts of a line.
    package private(set) var isSplit = (first: false, last: false)

    package init(path: String) { self.path = path }

    /// The lines that were completed since the last call; with `isFinal`, also an unfinished one.
    package mutating func lines(isFinal: Bool) -> Data {
        var text = self.rest
        // The writer has finished with a file before another takes its name.
        let current = FileHandle(forReadingAtPath: self.path)
        if isFinal, current == nil, FileManager.default.fileExists(atPath: self.path) {
            self.isIncomplete = true
        }
        if let current, Self.inode(of: current) != self.file.flatMap(Self.inode) {
            text += self.readToEnd(of: self.file)
            let older = FileHandle(forReadingAtPath: "\(self.path).1")
            let known = [self.file, current].map { $0.flatMap(Self.inode) }
            if let older, !known.contains(Self.inode(of: older)) {
                self.isIncomplete = true
                text += self.readToEnd(of: older)
            }
            self.file = current
        }
        text += self.readToEnd(of: self.file)
        let end = text.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? text.startIndex
        self.isSplit = (first: self.isRestSplit, last: false)
        if end > text.startIndex { self.isRestSplit = false }
        if isFinal || text[end...].count > Self.lineBytesMax {
            self.isSplit.last = !isFinal
            self.isRestSplit = !isFinal
            self.rest = isFinal ? Data() : Data(text.suffix(Self.overlapBytes))
            return text
        }
        self.rest = Data(text[end...])
        return text[..<end]
    }

    private mutating func readToEnd(of file: FileHandle?) -> Data {
        do { return try file?.readToEnd() ?? Data() } catch {
            self.isIncomplete = true
            return Data()
        }
    }

    private static func inode(of file: FileHandle) -> ino_t? {
        var status = stat()
        return fstat(file.fileDescriptor, &status) == 0 ? status.st_ino : nil
    }
}
