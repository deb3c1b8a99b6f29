import Backends
import Glibc
import NIOCore
import Platform

/// The bytes of a snapshot that is being received, whose first one tells their format.
// Only the inlet's thread calls it.
final class SnapshotBody: @unchecked Sendable {
    private let database: ReceivedDatabase
    /// The file at `database.path`, in which a bbolt file is stored until it is whole.
    private let descriptor: Int32
    private var hasBegun = false
    private var rows: RowStreamImport?
    /// Pieces that were queued behind a failed one must not complete the database.
    private var failure: (any Error)?

    init(_ database: ReceivedDatabase, _ descriptor: Int32) {
        self.database = database
        self.descriptor = descriptor
    }

    func write(_ bytes: ByteBuffer) throws {
        if let failure = self.failure { throw failure }
        do { try self.take(bytes) } catch {
            self.failure = error
            throw error
        }
    }

    private func take(_ bytes: ByteBuffer) throws {
        guard let first = bytes.readableBytesView.first else { return }
        if !self.hasBegun, first == RowStream.format.utf8.first {
            let build = try LMDBBuild(beside: self.database.databasePath, self.database.options)
            self.rows = RowStreamImport(into: build)
        }
        self.hasBegun = true
        if try self.rows?.take(bytes.readableBytesUInt8Span) != nil { return }
        try Files.write(
            Array(bytes.readableBytesView),
            to: self.descriptor,
            path: self.database.path
        )
    }

    func finish() throws -> LMDBBuild {
        if let failure = self.failure { throw failure }
        if let rows = self.rows.take() { return try rows.finish() }
        guard fsync(self.descriptor) == 0 else {
            throw PlatformError("syncing", self.database.path)
        }
        return try self.database.convert()
    }

    func close() {
        self.rows = nil
        Files.close(self.descriptor)
    }
}
