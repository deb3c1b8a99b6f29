import Histories
import Timelines

/// A history with restores, and the epoch of each of its responses.
struct PlacedHistory: Sendable {
    let history: History
    let epochs: Epochs
    let streams: [WatchStream]
    let placement: EpochPlacement
    let observed: ObservedWrites

    /// Uses the most likely placement.
    init(_ history: History, _ epochs: Epochs) {
        let streams = WatchStream.all(of: history)
        self.init(history, epochs, streams, EpochPlacement(of: history, epochs, streams))
    }

    private init(
        _ history: History,
        _ epochs: Epochs,
        _ streams: [WatchStream],
        _ placement: EpochPlacement
    ) {
        self.history = history
        self.epochs = epochs
        self.streams = streams
        self.placement = placement
        self.observed = ObservedWrites(of: history, epochs, placement)
    }

    func with(_ placement: EpochPlacement) -> PlacedHistory {
        PlacedHistory(self.history, self.epochs, self.streams, placement)
    }

    /// The backups that an epoch descends from, by the epoch in which each was taken.
    func backups(leadingTo epoch: Int) -> [Int: Backup] {
        var backups: [Int: Backup] = [:]
        for (_, origin) in self.epochs.lineage(of: epoch) {
            backups[origin.source] = Backup(origin, of: self.history, self.epochs, self.placement)
        }
        return backups
    }

    /// The completed operations of an epoch.
    func operations(in epoch: Int) -> some Sequence<(offset: OperationID, element: Operation)> {
        self.history.operations.enumerated().lazy
            .filter { self.placement.operations[$0.offset] == epoch }
    }
}
