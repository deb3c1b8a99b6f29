import Backends
import Storage

/// A member's files, of which the log may be etcd's.
///
/// etcd writes the last batch of a segment beyond the room that it prepared. Killed then, it leaves a record
/// that the file's end cuts, where `ternd` would have left one that ends in zeros; read with zeros behind
/// it, that is the tear that it is.
struct PaddedLog: Disk {
    /// More than etcd lets a record have.
    private static let paddingBytes = 16 << 20

    private let disk: FileDisk

    init(_ disk: FileDisk) {
        self.disk = disk
    }

    func files(in directory: StoredFile.Directory) throws(DiskError) -> [StoredFile] {
        try self.disk.files(in: directory)
    }

    func contents(of file: StoredFile) throws(DiskError) -> [UInt8] {
        var bytes = try self.disk.contents(of: file)
        let prepared = WALWriter.segmentBytesDefault
        let isFull = bytes.count > prepared || bytes.dropFirst(prepared - 512).contains { $0 != 0 }
        if isFull, try self.isLastSegment(file) {
            bytes += [UInt8](repeating: 0, count: Self.paddingBytes)
        }
        return bytes
    }

    func perform(_ step: DiskStep) throws(DiskError) {
        try self.disk.perform(step)
    }

    private func isLastSegment(_ file: StoredFile) throws(DiskError) -> Bool {
        guard case .segment(let sequence, _) = file else { return false }
        return try !self.files(in: .wal).contains {
            if case .segment(let other, _) = $0 { other > sequence } else { false }
        }
    }
}
