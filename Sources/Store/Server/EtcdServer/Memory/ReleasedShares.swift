import NIOCore
import Synchronization

/// Carries the IDs of released shares from any thread to the budget, whose loop it wakes only on request.
final class ReleasedShares: Sendable {
    let onRelease: NIOLoopBoundBox<(() -> Void)?>
    private let state = Mutex((ids: [UInt64](), isAwaited: false))

    init(on loop: any EventLoop) { self.onRelease = .makeEmptyBox(eventLoop: loop) }

    func add(_ id: UInt64) {
        let isAwaited = self.state.withLock { state in
            state.ids.append(id)
            return exchange(&state.isAwaited, with: false)
        }
        if isAwaited { self.onRelease.eventLoop.execute { self.onRelease.value?() } }
    }

    func take() -> [UInt64] { self.state.withLock { exchange(&$0.ids, with: []) } }

    /// Has `onRelease` called after the next release; returns false instead if there is one to take.
    func awaitNext() -> Bool {
        self.state.withLock { state in
            state.isAwaited = state.ids.isEmpty
            return state.isAwaited
        }
    }
}
