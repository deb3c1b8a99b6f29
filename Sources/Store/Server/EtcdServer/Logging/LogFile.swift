import Glibc
import Platform

/// A file that is logged to.
///
/// Where it is rotated, `etcd.log` becomes `etcd-2026-01-31T23-59-59.999.log`, as
/// with etcd.
struct LogFile {
    private let path: String
    private let rotation: LogRotation?
    private var descriptor: Int32
    private var size: Int

    init(_ path: String, _ rotation: LogRotation?) throws(PlatformError) {
        self.path = path
        self.descriptor = try Files.openForAppending(path)
        // A device, a pipe or a link is somebody else's.
        self.rotation = Files.isFile(path) && !Files.isLink(path) ? rotation : nil
        self.size = Files.size(path) ?? 0
    }

    mutating func append(_ line: [UInt8]) {
        if let rotation = self.rotation, self.size > 0, self.size + line.count > rotation.bytesMax {
            self.rotate(rotation)
        }
        // Nobody is left to tell that telling failed.
        try? Files.write(line, to: self.descriptor, path: self.path)
        self.size += line.count
    }

    /// What cannot be done is tried again when as much more is written; no line is lost for it.
    private mutating func rotate(_ rotation: LogRotation) {
        self.size = 0
        let name = self.path.split(separator: "/").last ?? ""
        let directory = String(self.path.dropLast(name.count))
        let dot = name.lastIndex(of: ".") ?? name.endIndex
        func backup(_ seconds: Double) -> String {
            let time = LogText.timestamp(seconds).prefix(23).replacing(":", with: "-")
            return "\(name[..<dot])-\(time)\(name[dot...])"
        }
        let now = MonotonicClock.wallSeconds()
        let newest = backup(now)
        // A file that somebody has taken away is made again.
        guard rename(self.path, directory + newest) == 0 || errno == ENOENT,
            let next = try? Files.openForAppending(self.path)
        else { return }
        Files.close(self.descriptor)
        self.descriptor = next
        let stamp = name[..<dot].count + 1..<name[..<dot].count + 24
        let backups = ((try? Files.list(directory + ".")) ?? []).filter { other in
            other.count == newest.count
                && zip(other, newest).enumerated().allSatisfy { place, pair in
                    pair.0 == pair.1 || stamp.contains(place) && pair.0.isNumber && pair.1.isNumber
                }
        }.sorted(by: >)
        let oldest =
            rotation.daysMax > 0 ? backup(max(0, now - 86_400 * Double(rotation.daysMax))) : ""
        for (place, old) in backups.enumerated()
        where old < oldest || rotation.backupsMax > 0 && place >= rotation.backupsMax {
            unlink(directory + old)
        }
    }
}
