import Histories
import LabEvents
import Timelines

/// The epoch in which each response and each watch message was produced.
///
/// Times decide this, except for a request or a watch that was open at a restore: its response may
/// be a delayed one from the old cluster, or the request may have waited for the new one.
struct EpochPlacement: Sendable {
    /// A response, or consecutive messages of one watch, that several epochs may have produced.
    private struct Choice {
        var operations: [OperationID] = []
        var messages: [Int] = []
        /// The most likely epoch first.
        var epochs: [Int]
    }

    /// The epoch of each operation; nil if its outcome is unknown or is to be treated as unknown.
    private(set) var operations: [Int?]
    /// The epoch of each watch message; nil if it is to be ignored.
    private(set) var messages: [Int?]
    /// Whether one of the `alternatives` is certain to be the true placement.
    ///
    /// It is not if a watch has messages on both sides of a restore, since it may have changed
    /// epochs at any later message.
    private(set) var areAlternativesComplete = true
    private var choices: [Choice] = []

    /// The most likely placement.
    init(of history: History, _ epochs: Epochs, _ streams: [WatchStream]) {
        self.operations = Array(repeating: nil, count: history.operations.count)
        self.messages = Array(repeating: nil, count: history.watchBatches.count)
        let starts = Self.firstMemberStarts(in: history, epochs)
        func ranked(_ candidates: [Int], at time: Int64) -> [Int] {
            candidates.filter { starts[$0] <= time }.reversed()
                + candidates.filter { starts[$0] > time }
        }
        for (id, operation) in history.operations.enumerated() where operation.outcome != .info {
            let last = epochs.index(at: operation.ret)
            let first = min(last, epochs.index(at: operation.call))
            // An apiserver's cache may hold any earlier epoch.
            if last > 0, history.isReadAtResourceVersion(operation) { continue }
            if first == last {
                self.operations[id] = last
            } else if operation.outcome == .ok {
                let possible = (first...last).filter {
                    !operation.isEvidence || operation.revision >= epochs[$0].startRevision
                }
                let candidates = ranked(possible.isEmpty ? [last] : possible, at: operation.ret)
                self.add(Choice(operations: [id], epochs: candidates))
            }
        }
        for stream in streams { self.place(stream, of: history, epochs, ranked: ranked) }
    }

    /// Whether any response or message could be placed differently.
    var hasAlternatives: Bool { !self.choices.isEmpty }

    /// The placement that leaves every choice open, so that a violation under it is certain.
    var relaxed: EpochPlacement {
        var placement = self
        for choice in self.choices { placement.assign(choice, to: nil) }
        return placement
    }

    /// All other placements; nil if there are more than `limit`.
    func alternatives(limit: Int) -> (some Sequence<EpochPlacement>)? {
        var count = 1
        for choice in self.choices where count <= limit + 1 { count *= choice.epochs.count }
        let numbers: Range<Int>? = count <= limit + 1 ? 1..<count : nil
        return numbers?.lazy.map { number in
            var placement = self
            var rest = number
            for choice in self.choices {
                placement.assign(choice, to: choice.epochs[rest % choice.epochs.count])
                rest /= choice.epochs.count
            }
            return placement
        }
    }

    private mutating func place(
        _ stream: WatchStream,
        of history: History,
        _ epochs: Epochs,
        ranked: ([Int], Int64) -> [Int]
    ) {
        func time(_ message: Int) -> Int64 { history.watchBatches[message].time }
        var rest = stream.messages.filter { history.watchBatches[$0].isEvidence }[...]
        var earliest = stream.opening.map { epochs.index(at: $0.time) } ?? .max
        // A watch with bookmarks starts without a list, so the cache may hold any earlier epoch.
        let wantsProgress = stream.opening?.wantsProgress ?? false
        if earliest > 0, wantsProgress, history.usesKubernetesAPI { return }
        while let first = rest.first {
            let epoch = epochs.index(at: time(first))
            let group = rest.prefix { epochs.index(at: time($0)) == epoch }
            let candidates = ranked(Array(min(earliest, epoch)...epoch), time(first))
            self.add(Choice(messages: Array(group), epochs: candidates))
            rest = rest.dropFirst(group.count)
            earliest = epoch
            if !rest.isEmpty { self.areAlternativesComplete = false }
        }
    }

    private mutating func add(_ choice: Choice) {
        self.assign(choice, to: choice.epochs[0])
        if choice.epochs.count > 1 { self.choices.append(choice) }
    }

    private mutating func assign(_ choice: Choice, to epoch: Int?) {
        for id in choice.operations { self.operations[id] = epoch }
        for message in choice.messages { self.messages[message] = epoch }
    }

    /// For each epoch, when its first member started, or its own start if that is not recorded.
    private static func firstMemberStarts(in history: History, _ epochs: Epochs) -> [Int64] {
        var starts = [Int64?](repeating: nil, count: epochs.all.count)
        for event in history.events
        where event.name == MemberStateEvent.eventName && MemberStateEvent(event)?.state == .started
        {
            let epoch = epochs.index(at: event.time)
            starts[epoch] = min(starts[epoch] ?? .max, event.time)
        }
        return zip(starts, epochs.all).map { $0 ?? $1.start }
    }
}
