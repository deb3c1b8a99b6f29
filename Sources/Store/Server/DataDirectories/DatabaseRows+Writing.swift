import Backends
import Basics
import Bolt
import Glibc
import MVCC
import Platform
import StoreBasics

/// Is told now and then how much of some work is done, from 0 to 1, and may end it by throwing.
package typealias ProgressReport = (Double) throws -> Void

extension DatabaseRows {
    /// How many bytes are gathered before they are written, and read between two reports.
    static let chunkBytes = 1 << 20

    /// Puts the rows as etcd's database in place of the file, durably: a crash leaves the one or the other.
    func replaceFile() throws {
        // Both stores remove what has such a name when they start.
        let aside = "\(self.path).tmp.new"
        LMDBDatabase.removeLeftovers(beside: self.path)
        try self.retireFile {
            do {
                try self.write(to: aside)
                try Files.rename(aside, to: self.path)
            } catch {
                try? Files.remove(aside)
                throw error
            }
            try Files.syncDirectory(Files.parent(of: self.path))
        }
    }

    /// Has `replace` give the file's name to another, durably, and then spoils the one without a name.
    ///
    /// An etcd that was started meanwhile has that one open and waits for its lock. It would serve from it,
    /// and whatever it wrote there would be gone when it ends.
    func retireFile(by replace: () throws -> Void) throws {
        guard self.database == nil else { return try replace() }
        let descriptor = open(self.path, O_WRONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw PlatformError("opening", self.path) }
        defer { Files.close(descriptor) }
        try replace()
        var file = stat()
        guard fstat(descriptor, &file) == 0, file.st_nlink == 0 else { return }
        // Of an empty file etcd would make a new database.
        _ = ftruncate(descriptor, 1)
    }

    /// The size of the file that `write` would make.
    func defragmentedBytes() throws -> Int { try self.plan(self.names) { _ in }.0.fileBytes }

    /// Writes the rows into a new file of etcd's without gaps, in constant memory, and syncs it.
    ///
    /// Every bucket that etcd knows is there, empty or not: a member of etcd's stops when it misses one.
    func write(to path: String, progress: ProgressReport = { _ in }) throws {
        let names = Set(self.names + Bucket.allCases.map(\.bytes)).sorted(by: ByteOrder.precedes)
        let (layout, shape) = try self.plan(names) { try progress($0 / 2) }
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw PlatformError("creating", path) }
        defer { Files.close(descriptor) }
        var writer = BoltWriter(layout)
        func flush() throws {
            try writer.withOutput { try Files.write($0.array, to: descriptor, path: path) }
            writer.clearOutput()
            try progress(1 - Double(max(0, writer.bytesLeft)) / Double(layout.fileBytes) / 2)
        }
        var seen = Hasher()
        for name in names {
            writer.bucket(name)
            try self.walk(name) { key, value in
                try self.measure(key, value, into: &seen)
                writer.row(key, value)
                if writer.outputBytes >= Self.chunkBytes { try flush() }
            }
            seen.combine(name)
        }
        guard seen.finalize() == shape else {
            throw DataError("\(self.path) changed while it was read")
        }
        writer.finish()
        try flush()
        guard fsync(descriptor) == 0 else { throw PlatformError("syncing", path) }
    }

    /// Looks at every row, and lays the file out; the number stands for the sizes that it rests on.
    private func plan(_ names: [[UInt8]], _ progress: ProgressReport) throws -> (BoltLayout, Int) {
        var plan = BoltPlan()
        var shape = Hasher()
        var (read, told) = (0, 0)
        let total = Double(self.bytes)
        for name in names {
            guard 1...BoltFile.keyBytesMax ~= name.count else {
                throw DataError("\(self.path) is damaged: a bucket's name has \(name.count) bytes")
            }
            plan.bucket(name)
            let bucket = Bucket(bytes: name)
            try self.walk(name) { key, value in
                do throws(RowFault) { try bucket?.check(key, value) } catch {
                    throw DataError("\(self.path) is damaged: \(error)")
                }
                try self.measure(key, value, into: &shape)
                plan.row(keyBytes: key.count, valueBytes: value.count)
                read += key.count + value.count
                guard read - told >= Self.chunkBytes else { return }
                told = read
                try progress(min(1, Double(read) / total))
            }
            shape.combine(name)
        }
        return (plan.finish(), shape.finalize())
    }

    private func measure(
        _ key: Span<UInt8>,
        _ value: Span<UInt8>,
        into shape: inout Hasher
    ) throws(DataError) {
        guard 1...BoltFile.keyBytesMax ~= key.count, value.count <= BoltFile.valueBytesMax else {
            throw DataError(
                "\(self.path) is damaged: a record has a key of \(key.count) bytes and a "
                    + "value of \(value.count)"
            )
        }
        shape.combine(key.count << 32 | value.count)
    }
}

extension Files {
    static func rename(_ path: String, to target: String) throws(PlatformError) {
        guard Glibc.rename(path, target) == 0 else {
            throw PlatformError("renaming \(path) to", target)
        }
    }
}
