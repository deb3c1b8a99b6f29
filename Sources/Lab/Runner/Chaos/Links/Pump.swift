import Faults
import LabPlatform
import NIOCore
import Platform

/// Carries the bytes of one connection in one direction, as its link allows.
///
/// On an open link bytes go on in the turn in which they came, straight from where they were read to.
/// Otherwise they come in parcels, wait in a queue for as long as the link's condition demands, and
/// go to the sink side then. The queue, the sink's unsent bytes and the socket's receive buffer are
/// bounded, so a slow or cut receiver holds up the sender as a network would. Order within the
/// direction never changes: only the head of the queue is ever looked at.
@SocketActor
final class Pump {
    /// The most bytes waiting in the proxy, per direction of a connection.
    ///
    /// A delayed link needs room for the bytes that are under way: 4 MiB carry 50 MB/s over 80 ms.
    private enum Limit {
        static let queued = 256 * 1024
        static let queuedWhileDelayed = 4 * 1024 * 1024
        /// How long a cut may hold the bytes of a connection that is to be resumed afterwards.
        ///
        /// A kernel gives up on unacknowledged bytes after some fifteen minutes by default; two are
        /// beyond every time-out of an etcd.
        static let held: Int64 = 120_000_000_000
    }

    private enum Content {
        case bytes(ArraySlice<UInt8>)
        /// The source will send no more.
        case finish
        /// The source's connection died.
        case reset
    }

    private struct Parcel {
        var content: Content
        var arrival: Int64
        /// This parcel's draw for the jitter, from -1 to 1.
        var jitter: Double
    }

    unowned let connection: ProxiedConnection
    private unowned let source: ConnectionSide
    private unowned let sink: ConnectionSide
    private(set) var link: LinkState?

    private var queue = CircularBuffer<Parcel>()
    private var queuedBytes = 0
    /// No more parcels follow: the source finished, died, or is not listened to any more.
    private var sealed = false
    private var sourceDied = false
    private var headBooking: (slice: Int, due: Int64)?
    private var wake: TimerQueue.Handle?
    private var cutSince: Int64?

    /// Bytes of this connection handed to the sink.
    private(set) var forwardedBytes = 0
    /// Bytes of this connection that had to wait for a cut to end.
    private(set) var heldBytes = 0
    /// Bytes of this connection that were lost; such a connection is reset, never resumed.
    private(set) var swallowedBytes = 0

    init(connection: ProxiedConnection, from source: ConnectionSide, to sink: ConnectionSide) {
        self.connection = connection
        self.source = source
        self.sink = sink
    }

    /// Puts the pump on its link; until then it holds everything.
    func attach(to link: LinkState) {
        self.link = link
        link.attach(self)
        self.noteBlockage(link.condition.blockage)
    }

    func detach() {
        self.sleep()
        self.link?.detach(self)
        self.link = nil
        self.discardQueue()
    }

    // What the source side reports.

    /// Takes bytes that have waited `delay` for nobody but this thread.
    func received(_ bytes: UnsafeRawBufferPointer, delay: Int64) {
        guard !self.sealed, let link = self.link else { return }
        self.noteDelay(delay, on: link)
        if self === self.connection.back { self.connection.readResponses(bytes) }
        if link.isOpen && self.queue.isEmpty && !self.connection.doomed && self.sink.acceptsBytes {
            self.count(bytes.count, over: link)
            guard self.sink.send(bytes) else { return self.sink.died() }
            return self.readAsWanted(link)
        }
        self.enqueue(.bytes(ArraySlice(bytes)), arrival: MonotonicClock.now() - delay)
        self.queuedBytes += bytes.count
        if link.condition.blockage == .cut {
            self.heldBytes += bytes.count
            link.counters.heldBytes += bytes.count
        }
        self.advance()
    }

    func sourceFinished() {
        guard !self.sealed else { return }
        self.enqueue(.finish, arrival: MonotonicClock.now())
        self.sealed = true
        self.advance()
    }

    func sourceWasReset() {
        guard !self.sourceDied else { return }
        self.sourceDied = true
        self.sealed = true
        self.enqueue(.reset, arrival: MonotonicClock.now())
        self.advance()
    }

    /// The receiving end is gone: what was meant for it is lost, and the sender is not read again.
    func sinkWasReset() {
        self.sealed = true
        self.discardQueue()
        self.sleep()
        self.source.read(false)
    }

    // What the fabric reports.

    func conditionChanged(from old: LinkCondition.Blockage) {
        guard let link = self.link else { return }
        self.headBooking = nil
        let new = link.condition.blockage
        if old != .none && new == .none { self.blockageEnded() }
        self.noteBlockage(new)
        if new == .none { self.connection.dialIfPossible() }
        self.advance()
    }

    private func noteBlockage(_ blockage: LinkCondition.Blockage) {
        self.cutSince = blockage == .none ? nil : (self.cutSince ?? MonotonicClock.now())
    }

    /// Decides whether a stream that was held up can go on.
    ///
    /// It cannot when bytes of it were lost, when its sender has died meanwhile (a dead host sends
    /// nothing again), or when a real sender would long have given up.
    private func blockageEnded() {
        let tooLong = self.cutSince.map { MonotonicClock.now() - $0 > Limit.held } ?? false
        let expired = tooLong && self.heldBytes > 0
        let isDead = self.sourceDied || self.source.hasFailed
        guard self.swallowedBytes > 0 || isDead || expired else { return }
        self.connection.countReset()
        self.connection.doom()
    }

    // Moving bytes.

    /// Does everything that can be done now, and arranges to be woken for the rest.
    ///
    /// What ends the connection comes back here; so it is the last thing that is done.
    func advance() {
        guard let link = self.link else { return }
        switch link.condition.blockage {
        case .cut: break
        case .blackhole: self.swallow()
        case .none:
            if self.connection.doomed { return self.sink.reset() }
            guard self.deliver(over: link) else { return }
        }
        self.readAsWanted(link)
    }

    private func readAsWanted(_ link: LinkState) {
        let isWanted =
            switch link.condition.blockage {
            // One parcel is let in, so that it can be counted that there was something to hold.
            case .cut: self.queue.isEmpty
            case .blackhole: true
            case .none: self.queuedBytes < self.queueLimit(of: link) && self.sink.acceptsBytes
            }
        self.source.read(isWanted && !self.sealed)
    }

    private func queueLimit(of link: LinkState) -> Int {
        link.condition.latency > 0 ? Limit.queuedWhileDelayed : Limit.queued
    }

    /// Hands over what is due; returns whether the connection goes on.
    private func deliver(over link: LinkState) -> Bool {
        while let head = self.queue.first, self.sink.acceptsBytes {
            let now = MonotonicClock.now()
            let due = head.arrival + link.condition.delay(jitter: head.jitter)
            guard due <= now else { return self.wake(at: due) }
            switch head.content {
            case .bytes(let bytes):
                let booking = self.booking(of: bytes.count, from: head.arrival, on: link, at: now)
                guard booking.due <= now else { return self.wake(at: booking.due) }
                guard self.write(upTo: booking.slice, of: bytes, over: link) else {
                    self.sink.died()
                    return false
                }
            case .finish:
                self.queue.removeFirst()
                self.sink.finishSending()
            case .reset:
                self.queue.removeFirst()
                self.connection.doom()
                return false
            }
        }
        return true
    }

    private func booking(
        of count: Int,
        from arrival: Int64,
        on link: LinkState,
        at now: Int64
    ) -> (slice: Int, due: Int64) {
        if let booking = self.headBooking { return booking }
        let slice = min(count, link.slice)
        let booking = (slice: slice, due: link.book(slice, arrival: arrival, at: now))
        self.headBooking = booking
        return booking
    }

    private func write(upTo count: Int, of bytes: ArraySlice<UInt8>, over link: LinkState) -> Bool {
        self.headBooking = nil
        if count == bytes.count {
            self.queue.removeFirst()
        } else {
            self.queue[self.queue.startIndex].content = .bytes(bytes.dropFirst(count))
        }
        self.queuedBytes -= count
        self.count(count, over: link)
        return bytes.prefix(count).withUnsafeBytes { self.sink.send($0) }
    }

    private func count(_ bytes: Int, over link: LinkState) {
        self.forwardedBytes += bytes
        link.counters.forwardedBytes += bytes
    }

    private func swallow() {
        // The end of a stream is swallowed as well: the receiver must not learn of it.
        if !self.queue.isEmpty && self.queuedBytes == 0 { self.swallowedBytes += 1 }
        self.discardQueue()
    }

    private func discardQueue() {
        self.swallowedBytes += self.queuedBytes
        self.link?.counters.swallowedBytes += self.queuedBytes
        self.queuedBytes = 0
        self.headBooking = nil
        self.queue.removeAll()
    }

    private func enqueue(_ content: Content, arrival: Int64) {
        let jitter = self.link.map { $0.condition.jitter > 0 ? $0.drawJitter() : 0 } ?? 0
        self.queue.append(Parcel(content: content, arrival: arrival, jitter: jitter))
    }

    // Waiting.

    /// Goes on at that moment; the connection does meanwhile.
    private func wake(at time: Int64) -> Bool {
        if let wake = self.wake {
            guard time < wake.time else { return true }
            TimerQueue.shared.cancel(wake)
        }
        self.wake = TimerQueue.shared.make(at: time) {
            self.wake = nil
            if let link = self.link { self.noteDelay(MonotonicClock.now() - time, on: link) }
            self.advance()
        }
        return true
    }

    private func noteDelay(_ length: Int64, on link: LinkState) {
        guard length >= DelayLog.lengthMin else { return }
        self.connection.fabric.wasLate(by: length, on: link.link)
    }

    private func sleep() {
        if let wake = self.wake { TimerQueue.shared.cancel(wake) }
        self.wake = nil
    }
}
