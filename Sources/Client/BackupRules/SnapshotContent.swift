/// The keys in a verified snapshot.
package struct SnapshotContent {
    package enum Lifetime: Sendable {
        case permanent
        case leased
        /// The key is under a prefix that the user has declared short-lived.
        case short
    }

    package struct KeyState: Equatable, Sendable {
        package let createRevision: Int64
        package let modRevision: Int64
        package let valueHash: UInt32
        package let lifetime: Lifetime

        package init(
            createRevision: Int64,
            modRevision: Int64,
            valueHash: UInt32,
            lifetime: Lifetime
        ) {
            self.createRevision = createRevision
            self.modRevision = modRevision
            self.valueHash = valueHash
            self.lifetime = lifetime
        }
    }

    package typealias Keys = [[UInt8]: KeyState]

    /// The relation of a snapshot's history to that of an earlier one.
    enum Ancestry {
        case continues
        case diverges
        /// Nothing contradicts the earlier snapshot, but too little of it is left to confirm it.
        case unknown
    }

    let revision: Int64
    let keys: Keys
    private let compactRevision: Int64
    private let keysAt: (Int64) throws -> Keys

    /// `keysAt` gives the keys at a revision that is not compacted.
    package init(
        revision: Int64,
        compactRevision: Int64,
        keysAt: @escaping (Int64) throws -> Keys
    ) throws {
        self.revision = revision
        self.keys = try keysAt(revision)
        self.compactRevision = compactRevision
        self.keysAt = keysAt
    }

    func count(of lifetime: Lifetime) -> Int { self.keys.values.count { $0.lifetime == lifetime } }

    /// The keys of one lifetime that a later snapshot lacks.
    ///
    /// A key that was created again with another value is lost too, because an application may fill a
    /// wiped store with defaults under the old names.
    func keys(_ lifetime: Lifetime, lostIn later: SnapshotContent) -> Set<[UInt8]> {
        var lost: Set<[UInt8]> = []
        for (key, old) in self.keys where old.lifetime == lifetime {
            let new = later.keys[key]
            if new?.createRevision != old.createRevision, new?.valueHash != old.valueHash {
                lost.insert(key)
            }
        }
        return lost
    }

    /// Recognises a wiped cluster by its keys, even if it has its old ID and revision.
    func ancestry(from earlier: SnapshotContent) throws -> Ancestry {
        if self.compactRevision <= earlier.revision {
            guard try self.keysAt(earlier.revision) == earlier.keys else { return .diverges }
            return earlier.keys.isEmpty ? .unknown : .continues
        }
        var survivors = 0
        var hasUnchangedKey = false
        for (key, state) in self.keys where state.createRevision <= earlier.revision {
            guard let old = earlier.keys[key], old.createRevision == state.createRevision else {
                return .diverges
            }
            if state.modRevision <= earlier.revision {
                guard state == old else { return .diverges }
                hasUnchangedKey = true
            }
            if old.lifetime == .permanent { survivors += 1 }
        }
        // After a wipe, an application's first keys can get their old revisions again.
        return hasUnchangedKey && 2 * survivors > earlier.count(of: .permanent)
            ? .continues : .unknown
    }
}
