import Basics

/// Reads a file of Jepsen's in pieces of any size, in one pass.
///
/// The file is EDN or JSON if it starts with a record of a history, and otherwise a log.
///
///     {:type :ok, :process 3, :f :txn,   :value [[:append 5 1] [:r 6 [1 2]]]}
///     {:type :ok, :process 3, :f :cas,   :value [1 2]}       with independent keys [KEY [1 2]]
///     {:type :ok, :process 3, :f :read,  :value #{1 2}}      with independent keys [KEY #{1 2}]
package struct JepsenReader {
    /// A size for the pieces that fits the processor's cache.
    package static let pieceBytes = 1 << 16

    private let limits: ImportLimits
    private let hasVersions: Bool
    private var decoder = TextDecoder()
    private var records: EDNReader
    private var builder: JepsenBuilder
    /// The line of the latest record of EDN or JSON.
    private var line: Int?
    private var log: JepsenLogReader?
    /// The fault of a map at the start, which is reported unless a log follows.
    private var firstError: ImportError?

    /// With `hasVersions`, the value of a register is `[VERSION VALUE]`.
    package init(limits: ImportLimits = ImportLimits(), hasVersions: Bool = false) {
        self.hasVersions = hasVersions
        self.limits = limits
        self.records = EDNReader(limits: limits)
        self.builder = JepsenBuilder(
            limits: limits,
            positionNoun: "index",
            hasVersions: hasVersions
        )
    }

    package static func read(
        _ bytes: [UInt8],
        hasVersions: Bool = false
    ) throws(ImportError) -> History {
        var reader = JepsenReader(hasVersions: hasVersions)
        for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) {
            try reader.feed(Array(bytes[start...].prefix(Self.pieceBytes)))
        }
        return try reader.finish()
    }

    package mutating func feed(_ piece: [UInt8]) throws(ImportError) {
        try self.read(piece, isAtEnd: false)
    }

    package mutating func finish() throws(ImportError) -> History {
        try self.read([], isAtEnd: true)
        if let history = try self.log?.finish() { return history }
        if let error = self.firstError { throw error }
        return try self.builder.finish()
    }

    private mutating func read(_ piece: [UInt8], isAtEnd: Bool) throws(ImportError) {
        let text: [UInt8]
        do {
            text = try self.decoder.decode(piece, isAtEnd: isAtEnd)
        } catch {
            throw .content(line: self.log?.line ?? self.line ?? 1, problem: error.description)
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
            self.log = JepsenLogReader(limits: self.limits, hasVersions: self.hasVersions)
            try self.log?.feed(self.records.tree.bytes)
        }
    }
}
