import Synchronization

/// Limits the bytes that a member buffers for long answers whose clients do not read.
///
/// A blocked answer goes on only when a compaction or a received database waits for it.
final class AnswerBacklog {
    private static let bytesMax = 128 << 20

    /// A client thread can be the one that releases a share.
    private let bytes = Atomic(0)

    /// The bytes of one answer, which count until its client has read them or this is released.
    final class Share {
        private let backlog: AnswerBacklog
        private var bytes = 0
        private var isBlocked = false

        init(of backlog: AnswerBacklog) { self.backlog = backlog }

        deinit { self.unblock() }

        func block() { self.isBlocked = true }

        func unblock() {
            self.backlog.bytes.subtract(self.bytes, ordering: .relaxed)
            (self.bytes, self.isBlocked) = (0, false)
        }

        /// Counts a piece if the answer is blocked; returns false if there is no room for it.
        func admit(_ count: Int) -> Bool {
            guard self.isBlocked else { return true }
            let total = self.backlog.bytes.load(ordering: .relaxed)
            guard total + count <= AnswerBacklog.bytesMax else { return false }
            self.backlog.bytes.add(count, ordering: .relaxed)
            self.bytes += count
            return true
        }
    }
}
