/// The keys in a verified snapshot.
package struct SnapshotContent {
    package struct KeyState: Equatable, Sendable {
        package let createRevision: Int64
        package let modRevision: Int64
        package let valueHash: UInt32
        /// Whether it is expected to go, as a key with a lease is.
        package let isTemporary: Bool

        package init(
            createRevision: Int64,
            modRevision: Int64,
            valueHash: UInt32,
            isTemporary: Bool
        ) {
            self.createRevision = createRevision
            self.modRevision = modRevision
            self.valueHash = valueHash
            self.isTemporary = isTemporary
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

    var permanentKeyCount: Int { self.keys.values.count { !$0.isTemporary } }

    /// The permanent keys that a later snapshot lacks.
    ///
    /// A key that was created again with another value is lost too, because an application may fill a
    /// wiped store with defaults under the old names.
    func keys(lostIn later: SnapshotContent) -> Set<[UInt8]> {
        var lost: Set<[UInt8]> = []
        for (key, old) in self.keys where !old.isTemporary {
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
            if !old.isTemporary { survivors += 1 }
        }
        // After a wipe, an application's first keys can get their old revisions again.
        return hasUnchangedKey && 2 * survivors > earlier.permanentKeyCount ? .continues : .unknown
    }
}
