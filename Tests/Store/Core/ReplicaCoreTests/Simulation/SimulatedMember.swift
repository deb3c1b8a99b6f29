import Basics
import EtcdAPI
import MVCC
import Raft
import ReplicaCore
import Simulator
import Storage

/// A node of the simulator whose threads a scene moves step by step, and all that it has said.
final class SimulatedMember {
    var options: ReplicaOptions
    private let node: Node
    private var starts: UInt64 = 0
    private(set) var stopReason: StopReason?
    private var missedTicks: UInt64 = 0
    var diskStands = false
    /// Whether commits hang while the log goes on.
    var backendStands = false
    /// Whether it counts ticks only when it must.
    var sleeps = false

    /// Received snapshots whose database is being written.
    private var arriving: [Message] = []

    /// Snapshot messages with the database that goes with them, for the network.
    var snapshots: [(message: Message, rows: [UInt8])] = []
    var messages: [Message] = []
    var replies: [(token: UInt64, result: Outcome)] = []
    /// What has come of long answers, and how many pieces did.
    private var parts: [UInt64: [UInt8]] = [:]
    private(set) var partCount = 0
    /// Whether the clients of long answers stop reading once the length is known.
    var blocksAnswers = false
    /// For each blocked answer its announced length.
    private(set) var blockedLengths: [Int] = []
    var events: [ReplicaEvent] = []
    var watched: [WatchResponse] = []

    init(
        _ options: ReplicaOptions,
        cluster: NewCluster?,
        rows: MemoryBackend = MemoryBackend()
    ) {
        self.options = options
        self.node = Node(options: options, founding: cluster, segmentBytes: Self.segmentBytes)
        self.node.rows = rows
    }

    private static let segmentBytes = 8192

    var id: UInt64 { self.options.memberID }
    var isUp: Bool { self.core != nil }
    /// nil while it is down.
    var core: ReplicaCore<MemoryBackend>? { self.node.core }
    var disk: SimulatedDisk { self.node.disk }
    var effects: Effects { self.node.effects }

    /// Time stands still for it, and it does nothing.
    var isPaused: Bool {
        get { self.node.isPaused }
        set { self.node.isPaused = newValue }
    }

    /// All its files while it is down, to be kept aside and put back.
    var files: (disk: SimulatedDisk, rows: MemoryBackend) {
        get { (self.node.disk, self.node.rows) }
        set { (self.node.disk, self.node.rows) = newValue }
    }

    // Starting and crashing.

    /// Starts from what the disk and the database hold; a crash may come within.
    func start(crashAfter stepsMax: Int = Int.max, alone: Bool = false) throws {
        self.starts += 1
        var options = self.options
        options.seed &+= self.starts
        options.firstRequestID = self.id << 48 | self.starts << 32
        self.node.fuse = stepsMax
        do {
            try self.node.start(goesOnAlone: alone) { options }
        } catch Node.StartFailure.died {}
    }

    func crash(_ random: inout SeededRandom) {
        self.node.crash(cutsPower: true, &random)
        self.arriving = []
        self.messages = []
        self.snapshots = []
        self.replies = []
        self.parts = [:]
        self.missedTicks = 0
    }

    // Running.

    func tick() {
        guard !self.isPaused else {
            self.missedTicks += 1
            return
        }
        self.missedTicks += 1
        guard let core = self.core else { return }
        if self.sleeps, self.missedTicks < core.ticksUntilDue { return }
        self.countTicks()
    }

    /// Tells a core that sleeps of the ticks since the last time, before something comes in.
    func countTicksIfSleepy() {
        if self.sleeps, !self.isPaused { self.countTicks() }
    }

    private func countTicks() {
        guard self.missedTicks > 0 else { return }
        self.core?.tick(self.missedTicks)
        self.missedTicks = 0
    }

    /// Takes a snapshot's database in; it counts when it is durable.
    func receive(_ message: Message, database: [UInt8]) throws {
        guard let index = message.snapshot?.metadata.index, self.isUp else { return }
        try self.node.disk.perform(
            .write(.receivedDatabase(index: index), offset: 0, bytes: database)
        )
        self.arriving.append(message)
    }

    /// Does up to `count` steps of what is under way; true when there was any.
    func work(_ count: Int, _ random: inout SeededRandom) throws -> Bool {
        guard !self.isPaused, !self.diskStands else { return false }
        var worked = false
        for _ in 0..<count {
            guard try self.workOnce(&random) else { break }
            worked = true
        }
        return worked
    }

    private func workOnce(_ random: inout SeededRandom) throws -> Bool {
        guard let core = self.core else { return false }
        var kinds: [() throws -> Void] = []
        let node = self.node
        if let number = node.batchNumber {
            kinds.append {
                guard try !self.perform(node.batch, &node.nextStep) else { return }
                node.batchNumber = nil
                core.diskDone(number)
            }
        }
        if let number = node.cleaningNumber {
            kinds.append {
                guard try !self.perform(node.cleaning, &node.nextCleaning) else { return }
                node.cleaningNumber = nil
                core.housekeepingDone(number)
            }
        }
        // The database is slower than the log.
        if node.commit != nil, !self.backendStands, random.chance(0.3) {
            kinds.append(node.finishCommit)
        }
        if node.install != nil { kinds.append(node.installDatabase) }
        if !self.arriving.isEmpty { kinds.append { try self.finishArriving(core) } }
        guard !kinds.isEmpty else { return false }
        try kinds[random.below(kinds.count)]()
        return true
    }

    /// Does the next of some steps; false when none is left.
    private func perform(_ steps: [DiskStep], _ next: inout Int) throws -> Bool {
        guard next < steps.count else { return false }
        try self.node.disk.perform(steps[next])
        next += 1
        return true
    }

    private func finishArriving(_ core: ReplicaCore<MemoryBackend>) throws {
        let message = self.arriving.removeFirst()
        guard let index = message.snapshot?.metadata.index else { return }
        try self.node.disk.perform(.sync(.receivedDatabase(index: index)))
        try self.node.disk.perform(.syncDirectory(.snap))
        self.countTicksIfSleepy()
        core.receive(message)
    }

    private var hasHeldWrites = false

    /// Ends a turn; false when there was nothing to do.
    func flush(holdsWrites: Bool) -> Bool {
        guard let core = self.core, !self.isPaused,
            core.wantsTurn || self.effects.hasMore || self.hasHeldWrites
        else {
            return false
        }
        self.hasHeldWrites = holdsWrites && core.isLeader
        self.countTicksIfSleepy()
        let node = self.node
        node.flush(core, holdsWrites: self.hasHeldWrites)
        if let commit = self.effects.commit {
            precondition(node.commit == nil, "two commits at a time")
            core.keyspace.store.seal()
            node.commit = commit
        }
        if let disk = self.effects.disk {
            precondition(node.batchNumber == nil, "two batches at a time")
            (node.batchNumber, node.batch, node.nextStep) = (disk.number, disk.steps, 0)
        }
        if let batch = self.effects.housekeeping {
            precondition(node.cleaningNumber == nil, "two housekeeping batches at a time")
            (node.cleaningNumber, node.cleaning, node.nextCleaning) = (batch.number, batch.steps, 0)
        }
        if let file = self.effects.install {
            precondition(node.commit == nil, "a database is replaced that is being written")
            node.install = file
        }
        self.messages += self.effects.messages
        for message in self.effects.snapshotsToSend {
            let rows = core.keyspace.store.committed
            precondition(
                MemberRows.consistentIndex(rows) >= message.snapshot?.metadata.index ?? 0,
                "a snapshot is sent that the database does not cover"
            )
            self.snapshots.append((message, rows.exported()))
        }
        for reply in self.effects.replies { self.take(reply) }
        if self.blocksAnswers, let (token, bytes, _) = self.effects.remainder {
            self.blockedLengths.append((self.parts[token]?.count ?? 0) + bytes)
            core.blockAnswer(token, true)
        }
        self.events += self.effects.events
        for message in core.keyspace.watchMessages.messages {
            let bytes = core.keyspace.watchMessages.encoded(message)
            if let response = try? WatchResponse(decoding: bytes) { self.watched.append(response) }
        }
        core.keyspace.watchMessages.removeAll()
        if let reason = self.effects.stop {
            self.stopReason = reason
        }
        return true
    }

    private func take(_ reply: Reply) {
        let begun = self.parts.removeValue(forKey: reply.token) ?? []
        let outcome: Outcome
        switch reply.result {
        case .part(let range):
            self.parts[reply.token] = begun + self.effects.bytes[range]
            self.partCount += 1
            return
        case .message(let range): outcome = .message(begun + self.effects.bytes[range])
        case .failed(let error): outcome = .failed(error)
        case .forward(let leader): outcome = .forward(leader)
        }
        self.replies.append((reply.token, outcome))
    }

    /// What a log opened after the worst crash would hold.
    var durableLog: RecoveredLog? {
        get throws { try Recovery.open(self.disk.atWorst, segmentBytes: Self.segmentBytes) }
    }
}

enum Outcome: Equatable {
    case message([UInt8])
    case failed(EtcdError)
    case forward(UInt64)
    /// The member died first.
    case lost
}
