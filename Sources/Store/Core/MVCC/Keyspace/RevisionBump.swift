/// Raises the revision of a backup, so that clients which saw later ones notice that they lost track.
package enum RevisionBump {
    /// Adds an empty row so many revisions ahead and calls that revision compacted, as etcd does.
    ///
    /// - Returns: The new revision.
    /// - Throws: When a row is damaged, or no store counts that far.
    package static func apply<Store: Backend>(
        _ amount: UInt64,
        to store: inout Store
    ) throws(RowFault) -> Int64 {
        let latest = self.latest(in: &store)
        // Half of what can be counted is left for the store's life.
        guard let step = Int64(exactly: amount), step <= StoredRow.revisionMax / 2 - latest else {
            throw RowFault(
                "revision \(latest) cannot be raised by \(amount): the result is too large"
            )
        }
        let key = RevisionKey.encode(Revision(latest + step))
        store.put(.key, key.span, [UInt8]().span)
        store.put(.meta, CompactionRows.scheduledKey.span, key.span)
        return latest + step
    }

    /// The store's revision, from all of its rows.
    package static func latest<Store: Backend>(in store: inout Store) -> Int64 {
        var latest: Int64 = 0
        store.scan(.key, from: [UInt8]().span) { key, _ in
            latest = max(latest, RevisionKey.parse(key)?.revision.main ?? 0)
            return true
        }
        // A compaction may have taken the last row, if that was a deletion.
        return max(latest, self.compacted(in: &store))
    }

    /// The revision of the store's last compaction; 0 if it had none.
    package static func compacted<Store: Backend>(in store: inout Store) -> Int64 {
        var latest: Int64 = 0
        for key in [CompactionRows.scheduledKey, CompactionRows.finishedKey] {
            _ = store.read(.meta, key.span) {
                latest = max(latest, (try? CompactionRows.revision($0)) ?? 0)
            }
        }
        return latest
    }
}
