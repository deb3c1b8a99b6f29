import Basics
import Foundation
package import Histories

/// Reads a history of the lab's own; every way in which a file is no history has its own sentence.
package struct HistoryFile {
    /// How much is read at once.
    private static let partMax = 1 << 22

    private let path: String
    private var decoder = TextDecoder()
    private var reader = HistoryReader()
    private var isEmpty = true
    private var hasHeader = false

    package init(path: String) { self.path = path }

    package static func read(_ path: String) throws(UnusableFile) -> History {
        guard let handle = FileHandle(forReadingAtPath: path) else {
            throw UnusableFile.unopened(path)
        }
        defer { try? handle.close() }
        var file = HistoryFile(path: path)
        while let part = try file.nextPart(of: handle), !part.isEmpty {
            try file.feed([UInt8](part))
        }
        return try file.finish()
    }

    package mutating func feed(_ part: [UInt8]) throws(UnusableFile) {
        if self.isEmpty, let format = PackedFormat(start: part) {
            throw format.refusal(of: self.path)
        }
        let text = try self.decode(part, isAtEnd: false)
        if self.isEmpty { self.hasHeader = Self.beginsWithHeader(text) }
        self.isEmpty = false
        do {
            try self.reader.feed(text)
        } catch {
            throw self.refusal(error)
        }
    }

    package mutating func finish() throws(UnusableFile) -> History {
        let rest = try self.decode([], isAtEnd: true)
        do {
            try self.reader.feed(rest)
            let history = try self.reader.finish()
            if self.reader.version != nil { return history }
        } catch {
            throw self.refusal(error)
        }
        throw self.isEmpty
            ? UnusableFile("\(self.path) is empty. Give a file that tern run recorded.")
            : self.notAHistory("the header line is incomplete")
    }

    private mutating func decode(_ part: [UInt8], isAtEnd: Bool) throws(UnusableFile) -> [UInt8] {
        do {
            return try self.decoder.decode(part, isAtEnd: isAtEnd)
        } catch {
            throw self.notAHistory(error.description)
        }
    }

    private func nextPart(of handle: FileHandle) throws(UnusableFile) -> Data? {
        do {
            return try handle.read(upToCount: Self.partMax)
        } catch {
            throw UnusableFile("cannot read \(self.path): \(error).", exitCode: 3)
        }
    }

    private func refusal(_ error: HistoryError) -> UnusableFile {
        self.notAHistory(self.hasHeader ? "\(error)" : "the first line is not a history header")
    }

    private func notAHistory(_ reason: String) -> UnusableFile {
        UnusableFile(
            "\(self.path) is not a valid history: \(reason). Give the history.jsonl of a run, or use"
                + " --format for a file from another tool."
        )
    }

    private static func beginsWithHeader(_ part: [UInt8]) -> Bool {
        let line = String(
            decoding: part.prefix(4096).prefix { $0 != UInt8(ascii: "\n") },
            as: UTF8.self
        )
        return line.hasPrefix("{") && line.contains("\"header\"")
    }
}
