import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Platform

/// Delays, throttles and reorders the packets between network namespaces, by the fabric's rules.
///
/// Only the links with a fault or a condition between zones are redirected here. The interfaces and
/// the socket are created for the first of them.
@SocketActor
final class PacketRelay: SocketUser {
    private final class Lane {
        let state: LinkState
        /// Packets pass the shuffler first, and then the queue.
        var shuffler: PacketShuffler
        var queue = PacketQueue()
        var wake: TimerQueue.Handle?
        var receivedPackets = 0

        @SocketActor
        init(_ state: LinkState) {
            self.state = state
            self.shuffler = PacketShuffler(random: state.splitRandom())
        }

        @SocketActor
        func followCondition(at now: Int64) {
            self.shuffler.change(to: self.state.condition, at: now)
            self.queue.change(to: self.state.condition, at: now)
        }
    }

    /// Leaves the thread to timers and other sockets during a flood.
    private static let framesPerTurn = 64
    /// In nanoseconds; the counters of an interface cost too much to read for each frame.
    private static let dropCheckInterval: Int64 = 100_000_000

    nonisolated let network: ClusterNetwork
    private let fabric: LinkFabric
    private var socket: PacketSocket?
    private var registration: UInt64 = 0
    /// The installed filters and their numbers.
    private var filters: [PacketRedirect: Int] = [:]
    private var lastUpdate: Task<Void, any Error>?
    /// By address; removed members stay, since their packets may be in flight.
    private var ends: [String: LinkEnd] = [ClusterNetwork.hubAddress: .clients]
    /// By the addresses of their frames.
    private var lanes: [UInt64: Lane] = [:]
    private var lateness = RelayLateness()
    private var drops = InterfaceDrops(interface: PacketRedirect.port)
    private var dropCheck: TimerQueue.Handle?

    init(_ network: ClusterNetwork, fabric: LinkFabric) {
        self.network = network
        self.fabric = fabric
    }

    /// Follows a change of the fabric's rules or of the members.
    ///
    /// A healed link sends its waiting packets before it returns to the kernel's path.
    func update() async throws {
        for lane in self.lanes.values {
            lane.followCondition(at: MonotonicClock.now())
            self.deliver(lane)
        }
        let update = Task { [previous = self.lastUpdate] in
            _ = await previous?.result
            try await self.updateFilters()
        }
        self.lastUpdate = update
        try await update.value
    }

    private func updateFilters() async throws {
        for member in await self.network.cluster.members {
            self.ends[member.host] = .member(member.name)
        }
        for instance in await self.network.instances { self.ends[instance.host] = .clients }
        let wanted = await self.network.redirects(for: self.fabric.delayedLinks)
        let stale = self.filters.filter { !wanted.contains($0.key) }
        if !stale.isEmpty {
            try await self.run(PacketRedirect.deleting(stale), for: "deleting tc filters")
            for filter in stale.keys { self.filters[filter] = nil }
        }
        let missing = wanted.subtracting(self.filters.keys)
        guard !missing.isEmpty else { return }
        try await self.open()
        // A drop while no link was redirected was no packet of the relay's.
        if self.filters.isEmpty, self.dropCheck == nil { _ = self.takeInterfaceDrops() }
        let used = Set(self.filters.values)
        let free = (1...wanted.count).filter { !used.contains($0) }
        let added = Dictionary(uniqueKeysWithValues: zip(missing, free))
        // They are recorded first, so that the heal deletes the remains of a failure.
        for (filter, number) in added { self.filters[filter] = number }
        try await self.run(PacketRedirect.adding(added), for: "adding tc filters")
    }

    private func open() async throws {
        guard self.socket == nil else { return }
        try await self.run(PacketRedirect.setup, for: "connecting the relay to the bridge")
        let socket = try PacketSocket(interface: PacketRedirect.interface)
        self.registration = SocketLoop.add(socket.descriptor, .readable, for: self)
        self.socket = socket
    }

    func close() {
        if let socket = self.socket { SocketLoop.remove(socket.descriptor, self.registration) }
        self.socket = nil
        if let check = self.dropCheck { TimerQueue.shared.cancel(check) }
        self.dropCheck = nil
    }

    @discardableResult
    private func run(_ script: String, for goal: String) async throws -> String {
        try await self.network.namespace(of: nil).shell.run(script, for: goal)
    }

    /// Whether the kernel still has the filters of these links.
    func hasFilters(for links: [Link]) async throws -> Bool {
        _ = await self.lastUpdate?.result
        let wanted = await self.network.redirects(for: links)
        let filters = self.filters.filter { wanted.contains($0.key) }
        let count = try await self.run(PacketRedirect.counting(filters), for: "listing tc filters")
        return Int(count.filter(\.isNumber)) == filters.count
    }

    func receivedPackets(on link: Link) -> Int {
        self.lanes.values.filter { $0.state.link == link }.reduce(0) { $0 + $1.receivedPackets }
    }

    func socketIsReady(_ events: SocketEvents) {
        // The interface was removed or shut down, and the error would be reported without end.
        guard events.isDisjoint(with: .over) else { return self.close() }
        var lastLane: Lane?
        for _ in 0..<Self.framesPerTurn {
            guard let (bytes, wait) = self.socket?.receive() else { break }
            guard let frame = RelayedFrame(bytes), let lane = self.lane(for: frame.addresses) else {
                continue
            }
            lastLane = lane
            self.noteWait(wait, on: lane)
            lane.receivedPackets += 1
            let arrival = MonotonicClock.now() - wait
            for _ in 0..<lane.shuffler.admit(frame, at: arrival) {
                self.enqueue(frame, on: lane, at: arrival)
            }
            self.deliver(lane)
        }
        // The kernel does not name the links of the dropped frames.
        guard let lastLane, let socket = self.socket else { return }
        if socket.takeOverflow() { self.noteLoss(on: lastLane) }
        self.scheduleDropCheck(for: lastLane)
    }

    private func enqueue(_ frame: RelayedFrame, on lane: Lane, at arrival: Int64) {
        let jitter = lane.state.condition.jitter > 0 ? lane.state.drawJitter() : 0
        if !lane.queue.append(frame, at: arrival, jitter: jitter) { self.noteLoss(on: lane) }
    }

    private func scheduleDropCheck(for lane: Lane) {
        guard self.dropCheck == nil else { return }
        let time = MonotonicClock.now() + Self.dropCheckInterval
        self.dropCheck = TimerQueue.shared.make(at: time) {
            self.dropCheck = nil
            if self.takeInterfaceDrops() { self.noteLoss(on: lane) }
        }
    }

    /// Whether the kernel has dropped a frame between the filters and the socket since the last call.
    private func takeInterfaceDrops() -> Bool {
        let table = try? Files.readText(InterfaceDrops.tablePath)
        return self.drops.hasGrown(in: table ?? "")
    }

    private func noteWait(_ wait: Int64, on lane: Lane) {
        let delay = self.lateness.delay(afterWaiting: wait, until: MonotonicClock.now())
        self.fabric.wasLate(by: delay, on: lane.state.link)
    }

    private func noteLoss(on lane: Lane) {
        self.fabric.wasLate(by: RelayLateness.lossDelay, on: lane.state.link)
    }

    /// Nil for a broadcast, which the bridge has delivered already.
    private func lane(for addresses: UInt64) -> Lane? {
        if let lane = self.lanes[addresses] { return lane }
        let bytes = withUnsafeBytes(of: addresses.bigEndian) { Array($0) }
        guard let source = self.end(at: Array(bytes[..<4])),
            let target = self.end(at: Array(bytes[4...]))
        else { return nil }
        let lane = Lane(self.fabric.state(of: Link(from: source, to: target)))
        lane.followCondition(at: 0)
        self.lanes[addresses] = lane
        return lane
    }

    private func end(at address: [UInt8]) -> LinkEnd? {
        let text = IPSocketAddress(host: address, port: 0).hostText
        let number = Int(address[2]) * 256 + Int(address[3])
        return text == NamespaceAddress.client(number) ? .client(number) : self.ends[text]
    }

    /// Sends the packets that are due, and sets a timer for the next.
    private func deliver(_ lane: Lane) {
        guard let socket = self.socket else { return }
        while let frame = lane.shuffler.take(at: MonotonicClock.now()) {
            self.enqueue(frame, on: lane, at: MonotonicClock.now())
        }
        while let (frame, lateness) = lane.queue.take(at: MonotonicClock.now()) {
            self.noteWait(lateness, on: lane)
            if !socket.send(frame.bytes) { self.noteLoss(on: lane) }
        }
        let due = [lane.shuffler.nextDue, lane.queue.nextDue].compactMap(\.self).min()
        guard due != lane.wake?.time else { return }
        if let wake = lane.wake { TimerQueue.shared.cancel(wake) }
        lane.wake = nil
        guard let due else { return }
        lane.wake = TimerQueue.shared.make(at: due) {
            lane.wake = nil
            self.deliver(lane)
        }
    }
}
