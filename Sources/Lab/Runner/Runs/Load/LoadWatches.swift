import EtcdAPI
import Histories
import Synchronization
import WorkloadMessages

/// The watches of one client: each takes the place of the one before it in its slot.
///
/// A watch that breaks is not opened again here: the workload is told, and may ask for it.
final class LoadWatches: Sendable {
    private struct Current {
        var number: Int32
        var task: Task<Void, Never>
        var stream: LoadConnection.Watch?
    }

    private let slots = Mutex<[Int: Current]>([:])

    /// Opens a watch in place of the one in its slot, without waiting for it to stand.
    func open(_ order: WatchOrder, _ request: WatchCreateRequest, client: LoadClient) {
        self.slots.withLock { slots in
            slots[order.slot]?.task.cancel()
            let task = Task { await self.follow(order, request, client: client) }
            slots[order.slot] = Current(number: order.number, task: task)
        }
    }

    /// Asks the member of a watch how far it has come; what it says comes with the watch's messages.
    func askProgress(_ slot: Int) {
        guard let stream = self.slots.withLock({ $0[slot]?.stream }) else { return }
        Task { await stream.requestProgress() }
    }

    func cancel(_ slot: Int) {
        self.slots.withLock { $0.removeValue(forKey: slot) }?.task.cancel()
    }

    func end() async {
        let tasks = self.slots.withLock { slots in
            defer { slots = [:] }
            return slots.values.map(\.task)
        }
        for task in tasks { task.cancel() }
        for task in tasks { await task.value }
    }

    private func follow(
        _ order: WatchOrder,
        _ request: WatchCreateRequest,
        client: LoadClient
    ) async {
        let recorder = client.recorder
        do {
            let stream = try await client.store.watch(request)
            let standing = recorder.clock.now
            guard self.stands(stream, order) else { return }
            recorder.watched(stream.created, order, at: standing)
            while let response = try await stream.next() {
                recorder.watched(response, order, at: recorder.clock.now)
            }
        } catch {
            guard !Task.isCancelled else { return }
            recorder.watchBroke(error.label, order, at: recorder.clock.now)
        }
    }

    /// Notes the stream of a watch; false when another one has its slot already.
    private func stands(_ stream: LoadConnection.Watch, _ order: WatchOrder) -> Bool {
        self.slots.withLock { slots in
            guard slots[order.slot]?.number == order.number else { return false }
            slots[order.slot]?.stream = stream
            return true
        }
    }
}
