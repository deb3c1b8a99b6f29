import MVCC
import ReplicaCore

/// The property `bounded-memory`.
extension World {
    /// Checks how many committed entries a node has accepted since a write began that is still pending.
    func checkMemory(_ node: Node) {
        guard let bytesMax = self.options.backlogBytesMax, let core = node.core,
            !core.isInstallingSnapshot
        else { return }
        // An entry counts as 96 bytes or more in the backlog, and as 32 or more before it is committed.
        let countMax = UInt64(2 * bytesMax / 96 + bytesMax / 32)
        let last = min(core.lastIndex, self.logCheck.committedIndex)
        let writes = [
            (file: "WAL", isPending: node.batchNumber != nil, start: node.commitIndexAtWrite.wal),
            (
                file: "backend", isPending: node.commit != nil,
                start: node.commitIndexAtWrite.backend
            ),
        ]
        for write in writes where write.isPending {
            let first = max(write.start, core.firstIndex)
            guard last > first + countMax else { continue }
            self.fail(
                .boundedMemory,
                "\(node.name) holds \(last - first) entries that wait for its \(write.file); the limit is \(countMax)"
            )
        }
    }
}
