import Basics
import EtcdAPI
import StoreBasics

/// Copies stored rows into responses without decoding them.
extension Keyspace {
    /// Appends the stored KeyValue at `revision` to a response, as protobuf field `field`.
    func splice(_ revision: Revision, _ field: Int, into writer: inout WireWriter) {
        self.readRow(revision) { writer.message(field, encoded: $0) }
    }

    /// Appends a key to a RangeResponse, with or without its value.
    ///
    /// Without the value, the index and the leases have all fields, so no row is read.
    func splice(_ key: FoundKey, _ keyOnly: Bool, into writer: inout WireWriter) {
        let state = key.state
        guard keyOnly else {
            let isDeferred = self.deferral.leaveOut(state, of: &writer)
            if !isDeferred { self.splice(state.modified, 2, into: &writer) }
            return
        }
        let lease =
            self.index.earlierLease(key.handle, at: state.modified.main)
            ?? self.lessor.storedLease(of: key.handle)
        writer.nested(2) { keyValue in
            self.index.keys.withKey(key.handle) { keyValue.message(1, encoded: $0) }
            keyValue.int64(2, state.created)
            keyValue.int64(3, state.modified.main)
            keyValue.int64(4, state.version)
            keyValue.int64(6, lease)
        }
    }

    /// Appends the rows of several keys to a RangeResponse, with one read of the backend.
    func splice(_ keys: [FoundKey], _ keysOnly: Bool, into writer: inout WireWriter) {
        guard keys.count > 1, !keysOnly, self.deferral.source == nil else {
            for key in keys { self.splice(key, keysOnly, into: &writer) }
            return
        }
        var rowKeys: [UInt8] = []
        rowKeys.reserveCapacity(keys.count * RevisionKey.length)
        for key in keys { RevisionKey.append(key.state.modified, to: &rowKeys) }
        var found = 0
        let isComplete = self.store.read(.key, keys: rowKeys.span, keyBytes: RevisionKey.length) {
            writer.message(2, encoded: $0)
            found += 1
        }
        if !isComplete {
            self.store.stop(missing: keys[keys.startIndex + found].state.modified.main)
        }
    }
}

extension KeyState {
    /// The key's encoded size in a RangeResponse; nil for a keys-only range or an unknown row size.
    func splicedBytes(keysOnly: Bool) -> Int? {
        guard !keysOnly, self.rowBytes > 0 else { return nil }
        return 1 + WireWriter.width(ofVarint: UInt64(self.rowBytes)) + Int(self.rowBytes)
    }
}
