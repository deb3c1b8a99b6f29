import Basics
import EtcdAPI
import StoreBasics

#if PlantedBugs
import PlantedBugs
#endif

/// Events for synced watchers, as their transactions are applied.
///
/// The work is bounded by `WatchSettings`: beyond its limits, watchers become unsynced and catch up
/// in steps.
extension Keyspace {
    /// Notifies synced watchers of the transaction that was just applied.
    func tellChanges() {
        guard !self.watches.isEmpty else { return }
        var live = LiveEvents()
        swap(&live, &self.liveEvents)
        defer {
            live.removeAll()
            swap(&live, &self.liveEvents)
        }
        var isTooMuch = self.watchMessages.cost >= self.watches.settings.liveBytesMax
        let bytesMax = self.watchMessages.encodedBytes + self.watches.settings.liveBytesMax
        for change in self.changes {
            let firstTold = live.told.count
            self.findWatchers(of: change, &live)
            isTooMuch =
                isTooMuch || live.told.count > self.watches.settings.liveEventsMax
                || self.watchMessages.encodedBytes > bytesMax
            if isTooMuch {
                for (slot, _) in live.told { self.delay(slot) }
                live.removeAll()
            } else if live.told.count > firstTold {
                self.encode(change, for: firstTold..<live.told.count, &live)
            }
        }
        guard !live.told.isEmpty else { return }
        if self.changes.count > 1 {
            live.told.sort { ($0.watcher, $0.event) < ($1.watcher, $1.event) }
        }
        self.hand(&live)
    }

    /// Finds the watchers that match a change, and pairs them with the index that its event will
    /// get.
    private func findWatchers(of change: KeyChange, _ live: inout LiveEvents) {
        let event = live.encoded.count
        self.index.keys.withKey(change.handle) { key in
            self.watches.index.forEach(key) { slot in
                guard let watcher = self.watches.watchers[Int(slot)],
                    watcher.next <= self.currentRevision,
                    !watcher.skips(isDeletion: change.isDeletion)
                else { return }
                live.told.append((slot, event))
            }
        }
    }

    private func encode(_ change: KeyChange, for told: Range<Int>, _ live: inout LiveEvents) {
        var event = EncodedEvent()
        let rows = self.changedRows.bytes
        for place in told {
            let full = self.watches.watchers[Int(live.told[place].watcher)]?.wantsPrevious == true
            guard event[full: full] == nil else { continue }
            let bytes = self.encodeEvent(
                rows.span.extracting(change.row),
                at: self.currentRevision,
                isDeletion: change.isDeletion,
                change.handle,
                full: full,
                oldest: self.compactRevision
            )
            event[full: full] = bytes
            self.watchMessages.encodedBytes += bytes.count
        }
        live.encoded.append(event)
    }

    /// Marks a synced watcher as unsynced, to resume at the current revision.
    private func delay(_ slot: UInt32) {
        guard self.watches.watchers[Int(slot)]?.isSynced == true else { return }
        self.watches.watchers[Int(slot)]?.next = self.currentRevision
        self.watches.watchers[Int(slot)]?.isDeferred = true
        self.watches.delay(slot)
    }

    /// Sends each watcher its events, or marks it as unsynced if its stream is blocked.
    private func hand(_ live: inout LiveEvents) {
        let header = self.encodedWatchHeader
        var place = 0
        while place < live.told.count {
            let slot = live.told[place].watcher
            let first = place
            while place < live.told.count, live.told[place].watcher == slot { place += 1 }
            guard let watcher = self.watches.watchers[Int(slot)] else { continue }
            guard self.watches.streams[watcher.stream]?.isBlocked == false else {
                #if PlantedBugs
                if PlantedBug.watchDropsWhenBlocked.isAlive { continue }
                #endif
                self.delay(slot)
                continue
            }
            live.list.removeAll()
            for told in first..<place {
                let event = live.encoded[live.told[told].event][full: watcher.wantsPrevious]
                guard let event else { preconditionFailure("event \(told) was not encoded") }
                live.list.append(event, at: self.currentRevision)
            }
            guard self.send(live.list, to: watcher, slot, header) else {
                self.delay(slot)
                continue
            }
            self.watches.watchers[Int(slot)]?.next = self.currentRevision + 1
        }
    }

    /// The header field of a response at the current revision.
    var encodedWatchHeader: [UInt8] {
        var header = WireWriter()
        Self.write(self.watchHeader, at: self.currentRevision, into: &header)
        return header.bytes
    }

    /// Sends a watcher the events of a list from its next revision on, in one message or in fragments.
    ///
    /// Returns false if they are withheld instead.
    func send(_ list: EventList, to watcher: Watcher, _ slot: UInt32, _ header: [UInt8]) -> Bool {
        var rest = list.positions(from: watcher.next)
        guard !rest.isEmpty else { return true }
        let bytes = list.byteCount(rest)
        if bytes > self.watches.messageBytesMax,
            self.watches.streams[watcher.stream]?.isExempt == false
        {
            self.blockStream(watcher.stream, true, delaysCompaction: true)
            self.watchMessages.withheld.append((watcher.stream, bytes))
            return false
        }
        self.watches.watchers[Int(slot)]?.wasTold = true
        self.counts.events &+= rest.count
        // Reserve 13 bytes for the fields `watch_id` and `fragment`.
        let room = self.watches.settings.fragmentBytes - header.count - 13
        while !rest.isEmpty {
            let part = watcher.fragments ? list.prefix(of: rest, shorterThan: room) : rest
            rest = part.upperBound..<rest.upperBound
            self.watchMessages.add(watcher.stream, list, part) { writer in
                writer.raw(header.span)
                writer.int64(2, watcher.id)
                writer.bool(7, !rest.isEmpty)
            }
        }
        return true
    }
}
