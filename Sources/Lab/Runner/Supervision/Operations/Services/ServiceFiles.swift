import Basics
import ClusterModel
import Disks
package import Faults
import Glibc
import Launchers
import Platform

/// The files of a member whose layout the lab does not know.
///
///     tern-store           the member's own directory
///     tern-store+intact    its files from before the damage, until it has started
///     tern-store+partial   an unfinished copy or deletion
///     tern-store+damaged   the kind of damage that it runs on
package struct ServiceFiles: Sendable {
    let root: String

    package init(dataDirectory: String) {
        self.root = "\(dataDirectory)/\(StoreProfile.ownDirectory)"
    }

    private var intact: String { "\(self.root)+intact" }
    private var partial: String { "\(self.root)+partial" }
    private var marker: String { "\(self.root)+damaged" }

    var hasIntactCopy: Bool { Files.exists(self.intact) }
    var diskDamage: DiskDamage? {
        guard let text = try? Files.readText(self.marker) else { return nil }
        return DiskDamage(rawValue: text) ?? .corrupted
    }

    func mark(_ damage: DiskDamage) throws {
        try Files.writeAtomically(Array(damage.rawValue.utf8), to: self.marker)
    }

    func markIntact() throws { try Files.remove(self.marker) }

    func copyAside() async throws {
        try self.removeIntactCopy()
        _ = try await LocalFiles().run("cp", ["-a", "--", self.root, self.partial])
        try LocalFiles().move(self.partial, to: self.intact)
    }

    func moveAside() throws {
        try self.removeIntactCopy()
        try LocalFiles().move(self.root, to: self.intact)
    }

    func restoreIntactCopy() throws {
        try Files.remove(self.root)
        try LocalFiles().move(self.intact, to: self.root)
    }

    /// The status of each file, by its full path.
    var statuses: [String: FileStatus] { DirectoryListing(of: [self.root]).entries }

    func isUnchanged(_ path: String, since statuses: [String: FileStatus]) -> Bool {
        let full = "\(self.root)/\(path)"
        return self.statuses[full] == statuses[full]
    }

    /// The relative path of the only file that differs from the intact copy; nil unless there is one.
    func corruptedFile() throws -> String? {
        let changed = try self.paths().filter { path in
            guard let original = try? StoreFile("\(self.intact)/\(path)") else { return true }
            return try !self.file(path).hasContents(of: original)
        }
        return changed.count == 1 ? changed[0] : nil
    }

    func restoreIntactCopy(of path: String) async throws {
        _ = try await LocalFiles().run(
            "cp",
            ["-p", "--", "\(self.intact)/\(path)", "\(self.root)/\(path)"]
        )
    }

    /// Renames the copy first, so that a resumed operation cannot restore half of it.
    func removeIntactCopy() throws {
        try Files.remove(self.partial)
        guard self.hasIntactCopy else { return }
        try LocalFiles().move(self.intact, to: self.partial)
        try Files.remove(self.partial)
    }

    /// The relative paths of the regular files, sorted.
    ///
    /// Links are left out, since they may lead outside.
    func paths(below prefix: String = "") throws -> [String] {
        try Files.list("\(self.root)/\(prefix)").sorted().flatMap { name -> [String] in
            let path = "\(self.root)/\(prefix)\(name)"
            if Files.isLink(path) { return [] }
            if Files.isDirectory(path) { return try self.paths(below: "\(prefix)\(name)/") }
            return Files.isFile(path) ? [prefix + name] : []
        }
    }

    func differs(from other: ServiceFiles) throws -> Bool {
        let paths = try self.paths()
        guard try paths == other.paths() else { return true }
        return try paths.contains { try !self.file($0).hasContents(of: other.file($0)) }
    }

    /// Chooses the damage to a stopped member's file; nil if no matching file holds data.
    package func damage(_ corruption: Corruption, seed: UInt64) throws -> FileDamage? {
        var targets = SeededRandom(seed: seed)
        // The fault's target was drawn from the same seed.
        var random = targets.split()
        let cuts = corruption.method.map { $0 == .truncate } ?? random.chance(0.25)
        let pattern = corruption.pattern ?? "*"
        var paths = try self.paths().filter { path in
            let name = String(path.split(separator: "/").last ?? "")
            return fnmatch(pattern, pattern.contains("/") ? path : name, 0) == 0
        }
        while !paths.isEmpty {
            let file = try self.file(paths.remove(at: random.below(paths.count)))
            if let damage = FileDamage(of: file, in: [file.writtenBytes], cuts: cuts, &random) {
                return damage
            }
        }
        return nil
    }

    private func file(_ path: String) throws -> StoreFile { try StoreFile("\(self.root)/\(path)") }
}
