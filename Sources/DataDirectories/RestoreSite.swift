import Backends
import Basics
import Glibc
import Platform
import Storage

/// Where a restored member is to be. Its files are made under other names and get theirs when all are
/// durable:
///
///     <data-dir>/half-restored/member  ->  <data-dir>/member
///     <wal-dir>.half-restored          ->  <wal-dir>
///
/// In this order, because a database without its log is refused, and such a log alone is an empty store.
struct RestoreSite {
    private static let scaffold = "half-restored"

    private let data: String
    /// The log's own directory, and what it is called until then.
    private let wal: (path: String, aside: String)?

    /// Refuses a place where something is.
    init(_ data: String, wal: String?) throws {
        // A file system of its own has the one, and a restore that was killed left the other.
        let names = (try? Files.list(data)).map {
            Set($0).subtracting(["lost+found", Self.scaffold])
        }
        guard names?.isEmpty == true else {
            throw DataError("data-dir \(GoValue.quoted(data)) not empty or could not be read")
        }
        if let wal, Files.exists(wal) { throw DataError("wal-dir \(GoValue.quoted(wal)) exists") }
        let data = try Files.absolute(data)
        self.data = data
        self.wal = try wal.map { wal in
            let path = try Files.absolute(wal)
            guard !"\(data)/member/".hasPrefix("\(path)/") else {
                throw DataError(
                    "wal-dir \(GoValue.quoted(wal)) would hold the data directory as well"
                )
            }
            guard path.hasPrefix("\(data)/member/") else {
                return (path, "\(path).\(Self.scaffold)")
            }
            return (path, "\(data)/\(Self.scaffold)\(path.dropFirst(data.count))")
        }
    }

    private var aside: String { "\(self.data)/\(Self.scaffold)" }

    /// Has `fill` write a member's files, and puts them in place; takes back all of it when anything fails.
    func build(_ fill: (MemberDirectory) throws -> Void) throws {
        // Deepest first. They are removed only if they are empty: another restore may share a parent.
        let made = ([self.aside] + [self.wal?.aside].compactMap { $0 })
            .flatMap {
                sequence(first: $0, next: Files.parent).prefix { !Files.exists($0) && $0 != "/" }
            }
            .sorted { $0.count > $1.count }
        var own: [String] = []
        do {
            // Its lock keeps a second restore from taking these files for a killed one's.
            let directory = try MemberDirectory(
                dataDirectory: self.aside,
                walDirectory: self.wal?.aside
            )
            own = [self.aside] + [self.wal?.aside].compactMap { $0 }
            try withExtendedLifetime(directory) {
                for place in [directory.path(of: .snap), directory.path(of: .wal)] {
                    for name in try Files.list(place) { try Files.remove("\(place)/\(name)") }
                }
                try fill(directory)
                try self.unveil(directory, &own)
            }
        } catch {
            for path in own { try? Files.remove(path) }
            if own.isEmpty, made.contains(self.aside) {
                for name in ["member/snap", "member/wal", "member"] {
                    rmdir("\(self.aside)/\(name)")
                }
            }
            for path in made { rmdir(path) }
            throw error
        }
    }

    private func unveil(_ directory: MemberDirectory, _ own: inout [String]) throws {
        // A rename replaces no directory that has something in it.
        try Files.rename(directory.path, to: "\(self.data)/member")
        own.append("\(self.data)/member")
        try Files.remove(self.aside)
        try Files.syncDirectory(self.data)
        guard let wal = self.wal, Files.exists(wal.aside) else { return }
        try Files.rename(wal.aside, to: wal.path)
        own.append(wal.path)
        try Files.syncDirectory(Files.parent(of: wal.path))
    }
}
