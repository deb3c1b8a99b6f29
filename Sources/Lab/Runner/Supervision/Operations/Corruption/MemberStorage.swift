import Clusters
import Basics
import ClusterModel
package import Faults
import Platform

/// The files of a local member, in etcd's layout.
package struct MemberStorage: Sendable {
    private let root: String
    private let wal: String

    package init(dataDirectory: String, walDirectory: String? = nil) {
        self.root = "\(dataDirectory)/member"
        self.wal = walDirectory ?? "\(dataDirectory)/member/wal"
    }

    init(of member: ResolvedMember, in cluster: ResolvedCluster) {
        self.init(
            dataDirectory: member.dataDirectory,
            walDirectory: cluster.walDirectory(of: member)
        )
    }

    /// The marker outlives the supervisor, and disappears with the damaged data.
    private var marker: String { "\(self.root)/corrupted-by-tern" }

    var isDamaged: Bool { Files.exists(self.marker) }

    func markDamaged() throws { try Files.writeAtomically([], to: self.marker) }

    func markIntact() throws { try Files.remove(self.marker) }

    func newestSnapshot() throws -> String? {
        try Self.paths(in: "\(self.root)/snap", suffix: ".snap").last
    }

    /// Chooses the damage to a stopped member's file; nil if no such file holds data.
    package func damage(to kind: CorruptedFile, seed: UInt64) throws -> FileDamage? {
        var targets = SeededRandom(seed: seed)
        // The fault's target was drawn from the same seed.
        var random = targets.split()
        let cuts = random.chance(0.25)
        switch kind {
        case .any:
            let kinds: [CorruptedFile] =
                try self.newestSnapshot() == nil ? [.wal, .db] : [.wal, .db, .snapshot]
            let chosen = kinds[random.below(kinds.count)]
            return try self.damage(to: chosen, seed: random.next())
                ?? self.damage(to: .db, seed: random.next())
        case .db:
            let file = try StoreFile("\(self.root)/snap/db")
            return FileDamage(of: file, in: file.livePages, cuts: cuts, &random)
        case .snapshot:
            guard let file = try self.newestSnapshot().map(StoreFile.init) else { return nil }
            return FileDamage(of: file, in: [0..<file.size], cuts: cuts, &random)
        case .wal:
            return try self.damageToWAL(cuts: cuts, &random)
        }
    }

    /// A cut of the newest segment with entries would remove the last batch, so the one before is cut.
    private func damageToWAL(cuts: Bool, _ random: inout SeededRandom) throws -> FileDamage? {
        var segments: [(file: StoreFile, records: Range<Int>)] = []
        for path in try Self.paths(in: self.wal, suffix: ".wal").reversed()
        where segments.count < (cuts ? 2 : 1) {
            let file = try StoreFile(path)
            let records = file.settledRecords
            if !records.isEmpty { segments.append((file, records)) }
        }
        guard let (file, records) = segments.last else { return nil }
        return FileDamage(of: file, in: [records], cuts: segments.count == 2, &random)
    }

    private static func paths(in directory: String, suffix: String) throws -> [String] {
        try Files.list(directory).filter { $0.hasSuffix(suffix) }.sorted().map {
            "\(directory)/\($0)"
        }
    }
}
