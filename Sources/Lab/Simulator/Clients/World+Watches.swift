import Basics
import EtcdAPI
import Histories
import MVCC
import ReplicaCore
import StoreBasics
import WorkloadMessages
import Workloads

extension World {
    /// A client opens a watch in place of the one in its slot.
    func watch(_ number: Int, _ request: Workloads.WatchRequest) {
        self.leaveWatch(number, slot: request.slot)
        let node = self.clients[number].node
        let order = self.watches.open(client: number, member: Int16(node), slot: request.slot)
        self.history.open(request, order, at: self.now)
        let stream = self.streams.add(WatchTable.Stream(order: order, node: node))
        self.clients[number].streams[request.slot] = stream
        let creation = WatchCreateRequest(request, symbols: self.history.symbols)
        self.ask(stream, .createRequest(creation))
        let late = self.streams.take(WatchTable.Message(stream: stream, content: .late))
        self.queue.push(.watched(late), at: self.now + self.options.clientTimeout)
    }

    func askProgress(_ number: Int, slot: Int) {
        guard let stream = self.clients[number].streams[slot] else { return }
        self.askProgress(stream)
    }

    private func askProgress(_ stream: Int) {
        guard self.streams[stream].isRead, self.streams[stream].watchID != nil else { return }
        self.streams[stream].owesProgress = true
        self.ask(stream, .progressRequest(WatchProgressRequest()))
    }

    /// Asks every watch how far it has come, so that what it left out at the end shows as well.
    func askAllProgress() {
        for stream in self.streams.open { self.askProgress(stream) }
    }

    var oweProgress: Bool {
        self.streams.open.contains { self.streams[$0].isRead && self.streams[$0].owesProgress }
    }

    /// A client gives up the watch in a slot: it asks for that, or just goes.
    func cancelWatch(_ number: Int, slot: Int) {
        self.watches.cancel(client: number, slot: slot)
        guard let stream = self.clients[number].streams[slot] else { return }
        guard let id = self.streams[stream].watchID, self.random.chance(0.5) else {
            return self.leaveWatch(number, slot: slot)
        }
        self.clients[number].streams[slot] = nil
        self.ask(stream, .cancelRequest(WatchCancelRequest(watchID: id)))
    }

    private func leaveWatch(_ number: Int, slot: Int) {
        guard let stream = self.clients[number].streams.removeValue(forKey: slot) else { return }
        self.leave(stream)
    }

    func leaveAllWatches() {
        for stream in self.streams.open { self.leave(stream) }
    }

    /// The client reads a stream no more, and the member hears of it.
    private func leave(_ stream: Int) {
        guard self.streams[stream].isRead else { return }
        self.streams[stream].isRead = false
        self.send(stream, .closed)
        self.streams.settle(stream)
    }

    // To the member.

    private func ask(_ stream: Int, _ request: EtcdAPI.WatchRequest.RequestUnion) {
        self.send(stream, .request(EtcdAPI.WatchRequest(requestUnion: request).encode()))
    }

    private func send(_ stream: Int, _ content: WatchTable.Content) {
        guard self.clientCuts[self.streams[stream].node] == 0 else {
            self.streams[stream].isTorn = true
            return
        }
        let time = max(self.now + self.clientLatency(), self.streams[stream].lastRequest)
        self.streams[stream].lastRequest = time
        let handle = self.streams.take(WatchTable.Message(stream: stream, content: content))
        self.queue.push(.watching(handle), at: time)
    }

    /// What a client sends on the stream of a watch arrives at its member.
    func watching(_ handle: Int32, _ event: Event) {
        guard let stream = self.streams.stream(of: handle) else { return }
        let node = self.nodes[self.streams[stream].node]
        if node.isPaused {
            node.held.append(event)
            return
        }
        guard let message = self.streams.remove(handle) else { return }
        guard node.isUp, let core = node.core else {
            return self.end(stream, because: "connection refused")
        }
        switch message.content {
        case .request(let bytes): self.take(bytes, stream, node, core)
        case .room:
            guard self.streams[stream].member == .has(life: node.life) else { return }
            core.blockStream(UInt64(stream), false)
        case .closed:
            if self.streams[stream].member == .has(life: node.life) {
                core.closeStream(UInt64(stream))
            }
            self.streams[stream].member = .isGone
            self.streams.settle(stream)
        case .response, .lost, .late:
            preconditionFailure("a member received a message meant for a client")
        }
        self.planTurn(node)
    }

    private func take(
        _ bytes: [UInt8],
        _ stream: Int,
        _ node: Node,
        _ core: ReplicaCore<MemoryBackend>
    ) {
        guard let request = try? EtcdAPI.WatchRequest(decoding: bytes).requestUnion else {
            return self.fail(.answers, "cannot decode an encoded watch request")
        }
        if case .createRequest(let creation) = request {
            guard self.streams[stream].member == .comes else { return }
            guard !core.isLearner else {
                return self.end(stream, because: EtcdError.notSupportedForLearner.message)
            }
            self.streams[stream].member = .has(life: node.life)
            self.streams[stream].startRevision = creation.startRevision
            return core.watch(UInt64(stream), creation)
        }
        guard self.streams[stream].member == .has(life: node.life) else { return }
        switch request {
        case .cancelRequest(let cancel): core.cancelWatch(UInt64(stream), cancel.watchID)
        case .progressRequest:
            // A member does not answer before it has reached the watch's start revision.
            if self.streams[stream].startRevision > core.keyspace.currentRevision {
                self.streams[stream].owesProgress = false
            }
            core.requestProgress(UInt64(stream))
        case .createRequest: break
        }
    }

    // To the client.

    /// The member has a stream no more, and the client hears of it.
    private func end(_ stream: Int, because reason: String) {
        guard self.streams[stream].member != .isGone else { return }
        self.streams[stream].member = .isGone
        self.tell(stream, .lost(reason))
        self.streams.settle(stream)
    }

    /// The watches at a process that ended break.
    func breakWatches(of node: Node) {
        for stream in self.streams.open where self.streams[stream].node == node.index {
            self.end(stream, because: "connection reset")
        }
    }

    /// A connection that lost something is reset as soon as its ends can be reached.
    func resetTornWatches(of nodeIndex: Int) {
        for stream in self.streams.open
        where self.streams[stream].node == nodeIndex && self.streams[stream].isTorn {
            if self.streams[stream].isRead {
                self.deliver(stream, .lost("connection reset"), after: self.clientLatency())
            }
            self.send(stream, .closed)
        }
    }

    private func tell(_ stream: Int, _ content: WatchTable.Content) {
        guard self.streams[stream].isRead, !self.streams[stream].isTorn else { return }
        guard self.clientCuts[self.streams[stream].node] == 0 else {
            self.streams[stream].isTorn = true
            return
        }
        self.deliver(stream, content, after: self.clientLatency())
    }

    private func deliver(_ stream: Int, _ content: WatchTable.Content, after latency: Int64) {
        // One message in parts may be hundreds: a client that is seconds behind reads faster.
        let last = self.streams[stream].lastResponse
        let isSlow = self.phase == .faults && last < self.now + 2_000_000_000
        let time = max(self.now + latency, last + (isSlow ? self.options.readTime : 0))
        self.streams[stream].lastResponse = time
        let handle = self.streams.take(WatchTable.Message(stream: stream, content: content))
        self.queue.push(.watched(handle), at: time)
    }

    func tellWatchers(_ node: Node, _ core: ReplicaCore<MemoryBackend>) {
        guard !core.keyspace.watchMessages.messages.isEmpty else { return }
        for message in core.keyspace.watchMessages.messages {
            let stream = Int(message.stream)
            guard self.streams[stream].member == .has(life: node.life) else { continue }
            let bytes = core.keyspace.watchMessages.encoded(message)
            if self.options.sabotage == .lossyWatches, self.isLost(bytes) { continue }
            self.tell(stream, .response(bytes))
            self.streams[stream].unread += 1
            let isFull = self.streams[stream].unread >= self.options.watchWindow
            guard isFull, !self.streams[stream].isFull else { continue }
            self.streams[stream].isFull = true
            core.blockStream(message.stream, true)
        }
        core.keyspace.watchMessages.removeAll()
    }

    /// Whether a connection that lies loses a message: only one with events could be missed.
    private func isLost(_ bytes: [UInt8]) -> Bool {
        guard let response = try? WatchResponse(decoding: bytes) else { return false }
        return !response.events.isEmpty && self.random.chance(0.05)
    }

    /// A message of a watch arrives at its client.
    func watched(_ handle: Int32) {
        guard let message = self.streams.remove(handle) else { return }
        let stream = message.stream
        guard self.streams[stream].isRead else { return }
        switch message.content {
        case .response(let bytes):
            self.digest.mix(UInt64(CRC32C.update(0, bytes)) << 32 | UInt64(bytes.count))
            self.streams[stream].unread -= 1
            if self.streams[stream].isFull, self.streams[stream].unread == 0 {
                self.streams[stream].isFull = false
                self.send(stream, .room)
            }
            self.read(bytes, stream)
        case .lost(let reason): self.lose(stream, because: reason)
        case .late:
            guard self.streams[stream].watchID == nil else { return }
            self.lose(stream, because: "timed out waiting for a response on the stream")
        case .request, .room, .closed:
            preconditionFailure("a client received a message meant for a member")
        }
    }

    private func read(_ bytes: [UInt8], _ stream: Int) {
        guard let response = try? WatchResponse(decoding: bytes), response.header != nil,
            response.created == (self.streams[stream].watchID == nil)
        else {
            let member = "n\(self.streams[stream].node + 1)"
            return self.fail(.answers, "\(member) sent a watcher an invalid message")
        }
        if response.created, response.canceled {
            let reason = response.cancelReason
            return self.lose(stream, because: reason.isEmpty ? "the watch was rejected" : reason)
        }
        if response.created { self.streams[stream].watchID = response.watchID }
        let isNews = response.created || response.canceled || !response.events.isEmpty
        if !isNews { self.streams[stream].owesProgress = false }
        let order = self.streams[stream].order
        let notice = self.history.receive(response, order, at: self.now)
        if response.canceled { self.leave(stream) }
        if let notice { self.tellWorkload(order, notice) }
    }

    private func lose(_ stream: Int, because reason: String) {
        let order = self.streams[stream].order
        self.history.lose(order, because: reason, at: self.now)
        self.leave(stream)
        self.tellWorkload(order, .broken)
    }

    private func tellWorkload(_ order: WatchOrder, _ notice: WatchNotice) {
        guard self.watches.isCurrent(order) else { return }
        self.workload.watched(client: order.client, slot: order.slot, notice)
    }
}
