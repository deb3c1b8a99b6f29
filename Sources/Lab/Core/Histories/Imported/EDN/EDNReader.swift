/// Divides a stream of EDN or JSON into records, which may be enclosed in one list.
struct EDNReader {
    typealias Record = (value: EDNTree.Value, line: Int)

    private enum Place {
        case start
        /// Among the records, which end at a bracket or else with the file.
        case records(until: Unicode.Scalar?)
    }

    /// Holds the latest record.
    ///
    /// Its bytes are the whole text until a record has been read.
    private(set) var tree = EDNTree()
    /// Whether the latest record, even a broken one, starts like a map.
    private(set) var isAtMap = false

    private var parser = EDNParser()
    private var place = Place.start
    /// The number of unread bytes at which an incomplete record is parsed again.
    private var awaited = 0
    private let limits: ImportLimits

    init(limits: ImportLimits) { self.limits = limits }

    mutating func append(_ text: [UInt8]) {
        self.tree.bytes.removeFirst(self.parser.position)
        self.tree.bytes += text
        self.parser.position = 0
        self.parser.end = self.tree.bytes.count
    }

    /// The next record; nil if the text so far has no more.
    mutating func next(isAtEnd: Bool) throws(ImportError) -> Record? {
        if isAtEnd { return try self.parse() }
        let unread = self.parser.end - self.parser.position
        guard unread >= self.awaited else { return nil }
        self.awaited = 0
        // A result or an error at the very end of the text may change with the next bytes.
        let before = (self.parser.position, self.parser.line, self.place)
        do {
            let record = try self.parse()
            if self.parser.position + 1 < self.parser.end { return record }
        } catch {
            if self.parser.position + 1 < self.parser.end { throw error }
        }
        (self.parser.position, self.parser.line, self.place) = before
        try self.limits.check(recordBytes: unread, line: self.parser.line)
        // Doubling keeps the time for a long record linear.
        self.awaited = min(2 * unread, self.limits.recordBytes + 1)
        return nil
    }

    private mutating func parse() throws(ImportError) -> Record? {
        self.tree.removeValues()
        let bracket = try self.closingBracket()
        let first = try self.parser.nextCharacter(in: &self.tree)
        guard first == bracket else {
            self.isAtMap = first == "{"
            let line = self.parser.line
            return (try self.parser.value(in: &self.tree), line)
        }
        if bracket != nil { self.parser.position += 1 }
        guard try self.parser.nextCharacter(in: &self.tree) == nil else {
            throw self.parser.error("text follows the end of the history")
        }
        return nil
    }

    /// The end of the list around the records, which it enters at the start; nil without one.
    private mutating func closingBracket() throws(ImportError) -> Unicode.Scalar? {
        if case .records(let bracket) = self.place { return bracket }
        let bracket: Unicode.Scalar? =
            switch try self.parser.nextCharacter(in: &self.tree) {
            case "[": "]"
            case "(": ")"
            default: nil
            }
        if bracket != nil { self.parser.position += 1 }
        self.place = .records(until: bracket)
        return bracket
    }
}
