import Basics
import EtcdAPI

/// Copies stored rows into responses without decoding them.
extension Keyspace {
    /// Appends a row to an answer, with its value or without.
    func splice(
        _ revision: Revision,
        _ keyOnly: Bool,
        _ field: Int,
        into writer: inout WireWriter
    ) {
        guard keyOnly else {
            return self.readRow(revision) { writer.message(field, encoded: $0) }
        }
        var kv = self.keyValue(revision)
        kv.value = []
        writer.message(field, kv)
    }

    /// Appends the rows of several keys to a range's answer, with one read of the backend.
    func splice(_ keys: [FoundKey], _ keysOnly: Bool, into writer: inout WireWriter) {
        guard keys.count > 1, !keysOnly else {
            for key in keys { self.splice(key.state.modified, keysOnly, 2, into: &writer) }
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
    /// The length of the row as a field of a range's answer; nil if only reading the row tells.
    func splicedBytes(keysOnly: Bool) -> Int? {
        guard !keysOnly, self.rowBytes > 0 else { return nil }
        return 1 + WireWriter.width(ofVarint: UInt64(self.rowBytes)) + Int(self.rowBytes)
    }
}
