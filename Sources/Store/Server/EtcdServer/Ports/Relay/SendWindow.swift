import Synchronization

/// Flow control for one response that the consensus thread sends through a client thread.
///
/// The member may send while few bytes are queued between the threads and the connection has room.
package final class SendWindow: Sendable {
    package static let bytesMax = 64 << 10

    private struct State {
        var queuedBytes = 0
        var isPortWritable = true
        var isAwaited = false

        var isOpen: Bool { self.isPortWritable && self.queuedBytes < SendWindow.bytesMax }
    }

    private let state = Mutex(State())

    package init() {}

    /// After this was false, one call of `update` returns true.
    package var isOpen: Bool {
        self.state.withLock { state in
            if !state.isOpen { state.isAwaited = true }
            return state.isOpen
        }
    }

    package func add(_ bytes: Int) { self.state.withLock { $0.queuedBytes += bytes } }

    /// Notes what the client thread has passed to the port; returns whether to tell the member to go on.
    package func update(passed bytes: Int = 0, isPortWritable: Bool) -> Bool {
        self.state.withLock { state in
            state.queuedBytes -= bytes
            state.isPortWritable = isPortWritable
            guard state.isAwaited, state.isOpen else { return false }
            state.isAwaited = false
            return true
        }
    }
}
