import Histories

/// One watch with its messages.
struct WatchStream: Sendable {
    /// The request; nil if the history has only messages.
    var opening: WatchOpening?
    /// Positions in `History.watchBatches`, ascending.
    var messages: [Int] = []

    /// The watches of a history, in the order of their requests.
    static func all(of history: History) -> [WatchStream] {
        var streams = history.watches.map { WatchStream(opening: $0) }
        var positions: [[Int32]: Int] = [:]
        for (position, opening) in history.watches.enumerated() {
            positions[[opening.process, opening.watch]] = position
        }
        for (message, batch) in history.watchBatches.enumerated() {
            let position = positions[[batch.process, batch.watch]] ?? streams.count
            if position == streams.count {
                positions[[batch.process, batch.watch]] = position
                streams.append(WatchStream())
            }
            streams[position].messages.append(message)
        }
        return streams
    }
}

extension History {
    /// The revision from which a client resumes a watch after a message, given the one before it.
    ///
    /// 0 means that the client does not know yet where the watch began.
    func resumeRevision(after batch: WatchBatch, from next: Int64) -> Int64 {
        let covered: Int64
        switch batch.kind {
        case .created where next == 0, .progress: covered = batch.revision
        case .events where !batch.isFragment:
            covered = self.watchEvents[batch.events].last?.keyValue.modRevision ?? 0
        case .cancelled: return max(next, batch.compactRevision)
        case .created, .events, .broken: return next
        }
        return max(next, min(covered, .max - 1) + 1)
    }
}

extension WatchBatch {
    /// Whether it says anything about the store's data.
    var isEvidence: Bool {
        self.kind != .broken && (self.kind != .cancelled || self.compactRevision > 0)
    }
}
