import Faults
import Synchronization

/// Polls each condition once, however many steps wait for it.
///
/// A run that is aimed at a log line has a dozen such steps, and a poll reads the state of every log.
final class SharedConditions: Sendable {
    /// A member that has met a condition, and the watcher as it was then.
    typealias Match = (member: String, watcher: ConditionWatcher)
    private typealias Listeners = [Int: AsyncStream<Match>.Continuation]

    private static let interval = Duration.milliseconds(3)

    private let session: RunSession
    /// The steps that wait for each condition, which is polled for as long as it has an entry.
    private let listeners = Mutex<[FaultCondition: Listeners]>([:])

    init(_ session: RunSession) { self.session = session }

    /// The first match that `accept` takes; nil if the faults end first, or `end` on the run's clock.
    ///
    /// All steps have the same `end`.
    func firstMatch(
        of condition: FaultCondition,
        forStep step: Int,
        until end: Int64,
        where accept: (_ member: String) -> Bool
    ) async -> Match? {
        let (matches, continuation) = AsyncStream.makeStream(of: Match.self)
        let isFirst = self.listeners.withLock { listeners in
            defer { listeners[condition, default: [:]][step] = continuation }
            return listeners[condition] == nil
        }
        defer { self.listeners.withLock { $0[condition]?[step] = nil } }
        if isFirst {
            let watcher = ConditionWatcher(condition, in: self.session)
            Task { await self.poll(condition, with: watcher, until: end) }
        }
        for await match in matches where accept(match.member) { return match }
        return nil
    }

    private func poll(
        _ condition: FaultCondition,
        with watcher: ConditionWatcher,
        until end: Int64
    ) async {
        var watcher = watcher
        while true {
            try? await Task.sleep(for: Self.interval)
            let isOver = self.session.liveState.endsEarly || self.session.recorder.clock.now >= end
            let waiting: Listeners = self.listeners.withLock { listeners in
                let waiting = listeners[condition] ?? [:]
                if isOver || waiting.isEmpty { listeners[condition] = nil }
                return waiting
            }
            guard !isOver, !waiting.isEmpty else {
                for listener in waiting.values { listener.finish() }
                return
            }
            guard let member = watcher.member() else { continue }
            for listener in waiting.values { listener.yield((member, watcher)) }
        }
    }
}
