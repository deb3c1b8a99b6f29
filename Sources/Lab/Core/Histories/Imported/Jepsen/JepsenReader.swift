/// Reads a file of Jepsen's in pieces of any size, in one pass.
///
/// The file is EDN or JSON if it starts with a record of a history, and otherwise a log.
package struct JepsenReader {
    package struct Content {
        package var history: JepsenHistory
        /// False for a file of completions only, whose transactions all count as concurrent.
        package var hasRealTime = true
        /// A sentence about a difference in the file that the history does not keep.
        package var warning: String?
    }

    /// A size for the pieces that fits the processor's cache.
    package static let pieceBytes = 1 << 16

    private let limits: ImportLimits
    private var decoder = TextDecoder()
    private var records: EDNReader
    private var builder: JepsenBuilder
    /// The line of the latest record of EDN or JSON.
    private var line: Int?
    private var log: JepsenLogReader?
    /// The fault of a map at the start, which is reported unless a log follows.
    private var firstError: ImportError?

    package init(limits: ImportLimits = ImportLimits()) {
        self.limits = limits
        self.records = EDNReader(limits: limits)
        self.builder = JepsenBuilder(limits: limits, positionNoun: "index")
    }

    package mutating func feed(_ piece: [UInt8]) throws(ImportError) {
        try self.read(piece, isAtEnd: false)
    }

    package mutating func finish() throws(ImportError) -> Content {
        try self.read([], isAtEnd: true)
        if let content = try self.log?.finish() { return content }
        if let error = self.firstError { throw error }
        return try self.builder.finish()
    }

    private mutating func read(_ piece: [UInt8], isAtEnd: Bool) throws(ImportError) {
        guard let text = self.decoder.decode(piece, isAtEnd: isAtEnd) else {
            throw .content(
                line: self.log?.line ?? self.line ?? 1,
                problem: "the text from here on looks like UTF-16 and is damaged; save it as UTF-8"
            )
        }
        guard self.log == nil else {
            try self.log?.feed(text)
            return
        }
        self.records.append(text)
        do throws(ImportError) {
            while let (map, line) = try self.records.next(isAtEnd: isAtEnd) {
                try self.builder.take(JepsenRecord(map: map, in: self.records.tree, line: line))
                self.line = line
            }
        } catch {
            guard self.line == nil, !error.isAboutContent else { throw error }
            if self.records.isAtMap { self.firstError = error }
            self.log = JepsenLogReader(limits: self.limits)
            try self.log?.feed(self.records.tree.bytes)
        }
    }
}
