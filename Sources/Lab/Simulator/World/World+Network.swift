import Basics
import MVCC
import Raft
import ReplicaCore
import Storage

/// Messages and connections between nodes, with what the peer transport reports of them.
extension World {
    // Sending.

    /// Sends a message, with the database behind it if it is a snapshot.
    func send(_ node: Node, _ message: Message, _ database: [UInt8]?) {
        if let finding = self.voteCheck.observe(
            node.index,
            message,
            term: node.core?.term ?? 0,
            durable: self.logCheck.durableIndex(node.index)
        ) {
            self.fail(finding)
        }
        guard let to = self.nodeIndex(of: message.to) else { return }
        let connection = self.network[node.index, to]
        guard connection.isOpen, self.isKnown(connection, node.index, to) else {
            return self.cannotSend(node, message, to)
        }
        let flight = Flight(
            message: message,
            database: database,
            from: node.index,
            to: to,
            generation: connection.generation,
            sent: self.now
        )
        self.interruptChange(in: flight)
        if self.interruptedChange?.drops(flight) == true { return self.lost(flight) }
        // A forwarded proposal that came twice would be proposed twice, as in etcd: its streams do
        // not repeat what they carry.
        let mayRepeat = message.type != .prop && database == nil
        if mayRepeat, self.options.repetition > 0, self.random.chance(self.options.repetition),
            self.phase == .faults
        {
            self.dispatch(flight, isOrdered: false)
        }
        self.dispatch(flight, isOrdered: true)
    }

    private func cannotSend(_ node: Node, _ message: Message, _ to: Int) {
        if message.type == .snap { node.core?.snapshotSent(to: message.to, succeeded: false) }
        guard !node.toldUnreachable.contains(to) else { return }
        node.toldUnreachable.append(to)
        node.core?.peerUnreachable(message.to)
    }

    private func dispatch(_ flight: Flight, isOrdered: Bool) {
        let link = Network.link(flight.from, flight.to)
        let isFaulty = self.phase == .faults
        if self.network.links[link].cuts > 0 {
            // What a connection has taken waits in it, until the connection is given up.
            let waits = flight.database != nil || self.random.chance(self.options.cutHolds)
            guard waits else { return self.record(flight, isLost: true) }
            let number = self.network.take(flight)
            self.network.links[link].waiting.append(number)
            return
        }
        if isFaulty, flight.database == nil, self.options.loss > 0,
            self.random.chance(self.options.loss)
        {
            return self.record(flight, isLost: true)
        }
        var time = self.now + self.options.latency + self.random.upTo(self.options.jitter)
        time += self.network.links[link].distance + self.network.links[link].latency
        if self.network.links[link].jitter > 0 {
            time += self.random.upTo(self.network.links[link].jitter)
        }
        if let database = flight.database { time += Int64(database.count) * 20 }
        time = max(time, self.network.links[link].cloggedUntil)
        var keepsOrder = isOrdered
        if self.network.links[link].bandwidth > 0 {
            time += self.network.links[link].transmit(
                flight,
                padding: self.options.snapshotPadding,
                at: self.now
            )
            if flight.database != nil { keepsOrder = false }
        }
        if isFaulty, self.options.reordering > 0, self.random.chance(self.options.reordering) {
            keepsOrder = false
            time += self.random.upTo(20 * (self.options.latency + self.options.jitter))
        }
        if keepsOrder {
            time = max(time, self.network.links[link].lastArrival)
            self.network.links[link].lastArrival = time
        }
        self.queue.push(.deliver(self.network.take(flight)), at: time)
    }

    // Receiving.

    func deliver(_ number: Int32, _ event: Event) {
        guard let to = self.network.flight(number)?.to else { return }
        let node = self.nodes[to]
        if node.isPaused {
            node.held.append(event)
            return
        }
        guard let flight = self.network.remove(number) else { return }
        let connection = self.network[flight.from, to]
        guard let core = node.core, connection.isOpen, connection.generation == flight.generation
        else {
            return self.lost(flight)
        }
        self.note(flight)
        guard !core.refuses(flight.message.from) else {
            // As in the real transport, a member ignores the refusal of a proposal that it only forwards.
            guard flight.message.from == self.nodes[flight.from].id else { return }
            return self.dismiss(self.nodes[flight.from], by: node)
        }
        guard flight.database != nil else {
            core.receive(self.recoded(flight.message))
            return self.planTurn(node)
        }
        guard !core.isInstallingSnapshot else { return self.tellSnapshot(flight, false) }
        self.plan(
            .arrived(Int32(to), life: node.life, flight: self.network.take(flight)),
            within: self.options.syncTime * node.slowness
        )
    }

    private func note(_ flight: Flight) {
        self.record(flight, isLost: false)
        let message = flight.message
        self.trace.delivered(message, from: Int32(flight.from), to: Int32(flight.to), at: self.now)
        self.digest.mix(
            UInt64(UInt32(bitPattern: message.type.rawValue)) << 56 ^ message.term << 28
                ^ message.index
        )
        self.digest.mix(
            message.commit << 16 ^ UInt64(message.entries.count) << 1 ^ (message.reject ? 1 : 0)
        )
    }

    /// A sample of the messages goes through their encoding.
    private func recoded(_ message: Message) -> Message {
        guard self.eventCount & 127 == 0 else { return message }
        guard let copy = try? Message(decoding: message.encode()), copy == message else {
            self.fail(
                .messageCoding,
                "a \(message.type.etcdName) changed when it was encoded and decoded"
            )
            return message
        }
        return copy
    }

    func lost(_ flight: Flight) {
        self.record(flight, isLost: true)
        guard flight.database != nil else { return }
        self.tellSnapshot(flight, false)
    }

    private func tellSnapshot(_ flight: Flight, _ succeeded: Bool) {
        let sender = self.nodes[flight.from]
        guard sender.isUp else { return }
        sender.core?.snapshotSent(to: flight.message.to, succeeded: succeeded)
        self.planTurn(sender)
    }

    /// A removed member is told so by whom it speaks to.
    func dismiss(_ node: Node, by peer: Node) {
        self.plan(
            .dismissed(Int32(node.index), by: Int32(peer.index), life: node.life),
            within: 2_000_000
        )
    }

    // Snapshots.

    /// A database is whole and synced; it gets its name only now, as in the daemon, so that nobody sees a
    /// part of it.
    func arrived(_ nodeIndex: Int, _ life: UInt32, _ number: Int32, _ event: Event) {
        guard let node = self.awake(nodeIndex, life, event), let core = node.core else {
            if self.nodes[nodeIndex].life != life, let flight = self.network.remove(number) {
                self.lost(flight)
            }
            return
        }
        guard let flight = self.network.remove(number), let database = flight.database,
            let index = flight.message.snapshot?.metadata.index
        else { return }
        guard !core.isInstallingSnapshot else { return self.tellSnapshot(flight, false) }
        let file = StoredFile.receivedDatabase(index: index)
        do throws(DiskError) {
            try node.disk.perform([
                .prepare(file, size: 0), .write(file, offset: 0, bytes: database), .sync(file),
                .syncDirectory(file.directory),
            ])
        } catch {
            return self.fail(.running, "n\(nodeIndex + 1) cannot write \(file): \(error)")
        }
        self.trace.note("received a snapshot at index $1", Int32(nodeIndex), index, at: self.now)
        core.receive(flight.message)
        self.tellSnapshot(flight, true)
        self.planTurn(node)
    }
}
