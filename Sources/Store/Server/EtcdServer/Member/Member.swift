import Access
import Backends
import EtcdAPI
import GRPCTransport
import HTTP
import MVCC
import NIOCore
import PeerTransport
import Platform
import Raft
import ReplicaCore
import Storage
import StorePlatform
import V2

/// One running member: the shell around the core.
///
/// Everything is confined to one event loop, the consensus thread, which also serves the peers.
/// Clients are served there too, or on `ClientThreads`. Inputs are fed to the core
/// as they come; once a turn of the loop the core is flushed and its effects are carried out, so
/// that whatever came in one turn shares a batch of the log, a round of the quorum, a write to each
/// socket. Two threads work for it: the log's performs disk steps, the database's commits.
final class Member {
    let configuration: ServerConfiguration
    let logger: Logger
    let loop: any EventLoop
    let core: ReplicaCore<LMDBBackend>
    let database: LMDBDatabase
    let disk: FileDisk
    let directory: MemberDirectory
    private(set) lazy var originCheck = OriginCheck(self.configuration.origins, self.logger)
    let logThread = WorkThread()
    let databaseThread = WorkThread()
    /// Writes and reads of whole files: received and sent snapshots.
    let fileThread = WorkThread()

    /// What was received of peers and not installed yet, by the file that it came in.
    var receivedDatabases: [StoredFile: LMDBBuild] = [:]

    /// The one value that every flush fills again.
    var effects = Effects()
    var isTurnScheduled = false
    var groupCommit = GroupCommit()
    var hasGroupTimer = false
    /// The WAL batch in flight.
    var logBatch: DiskBatch?
    let logCompletion = LogCompletion()
    var commitNotices = CommitNotices()
    var hasNoticeTimer = false
    /// Whether any client is connected.
    var hasClients: () -> Bool = { true }
    /// Shares the loop among everything that produces output in steps.
    let pacer: LoopPacer
    /// Answers that come in pieces, by their tokens.
    var longAnswers: [UInt64: LongAnswer] = [:]
    let budget: ResponseBudget
    var slowClients = SlowClientCheck()
    var pending = PendingCalls()
    /// When the log last told of a slow call, and of how many it has not told since.
    var slowCalls = (toldAt: Int64(0), untold: 0)

    let passwordWork: PasswordWork
    /// Nil where tokens are simple ones, which the core keeps.
    var tokenVerifier: TokenVerifier?

    /// The open watch streams by number; numbers are not used again.
    var watchStreams: [UInt64: WatchStream] = [:]
    var lastWatchStream: UInt64 = 0
    let v2 = V2Service()
    /// Streams that must end when there is no leader for a while, by the same kind of number.
    var leaderBoundStreams: [UInt64: any StreamSink] = [:]
    var lastLeaderBoundStream: UInt64 = 0
    /// Since which tick there is no leader; nil while there is one.
    var leaderlessSince: UInt64? = 0
    /// Whether the core was redirecting clients in the last turn.
    var wasRedirecting = false
    var redirectedCalls = RedirectedCalls()
    /// The addresses of the clients whose open streams the current redirect has ended.
    var redirectedPeers: Set<String> = []
    var healthStreams: [ObjectIdentifier: HealthStream] = [:]

    // Time.
    let tickNanoseconds: Int64
    /// The clock as it was last read, at a turn's first input and at its flush; calls are timed by it.
    private(set) var now = MonotonicClock.sinceBoot()
    private var lastTickAt = MonotonicClock.sinceBoot()
    var ticks: UInt64 = 0
    private var alarm: Scheduled<Void>?
    /// When the alarm goes off, on the clock that ticks are counted by.
    private var alarmAt: Int64 = 0

    // The others.
    var transport: PeerTransport?
    /// Made when there is first a heartbeat to repeat, and the term of those it has.
    var repeater: HeartbeatRepeater?
    var repeatedTerm: UInt64 = 0
    let forwardSlots: ForwardSlots
    /// Made by the first renewal for a leader.
    var renewals: RenewalForwarder?
    var leaderConnections: [UInt64: IdleConnections] = [:]
    /// How many streams each peer is read from by.
    var readStreams: [UInt64: Int] = [:]
    /// The peers of whom the log has told that they take this member for removed.
    var refusers: Set<UInt64> = []
    /// Nil once others have a part in this member's log.
    var bootstrapState: BootstrapState?

    /// Called once when the first linearizable read has succeeded.
    var becameReady: (() -> Void)?
    /// Called once when the member is not to go on; with nil it ends well.
    var ended: ((ProgramError?) -> Void)?
    var isEnding = false
    private var isOver = false
    var compactor: AutoCompactor?
    var autoDefragmentation = AutoDefragmentation()
    var counts = MemberCounts()
    var logged = LoggedState()

    init(_ parts: MemberParts, loop: any EventLoop) throws {
        loop.preconditionInEventLoop()
        self.configuration = parts.configuration
        self.logger = parts.logger
        self.loop = loop
        let descriptors = DescriptorBudget(
            limit: OwnUsage.openFilesMax,
            clientThreads: parts.configuration.clientThreads
        )
        self.forwardSlots = ForwardSlots(descriptors.forwards, on: loop)
        self.pacer = try LoopPacer(on: loop)
        self.budget = ResponseBudget(on: loop)
        self.database = parts.database
        self.disk = parts.disk
        self.directory = parts.directory
        self.tickNanoseconds = parts.tickNanoseconds
        self.passwordWork = PasswordWork(threads: parts.configuration.poolThreads, on: loop)
        if case .signed(let signing) = parts.configuration.logins.tokens {
            self.tokenVerifier = TokenVerifier(
                try SignedTokens(signing),
                threads: parts.configuration.poolThreads,
                on: loop
            )
        }
        self.bootstrapState = parts.log.lastFounding.map {
            BootstrapState(lastEntry: $0, origin: parts.log.origin)
        }
        do {
            self.core = try ReplicaCore(
                options: parts.options,
                log: parts.log,
                store: try LMDBBackend(parts.database),
                members: parts.knownMembers
            )
        } catch let error as ReplicaStartError {
            throw ProgramError("\(parts.directory.path): \(error)")
        }
        self.core.storeSize(parts.database.sizeOnDisk, inUse: parts.database.sizeInUse)
        if case .off = parts.configuration.autoCompaction {
        } else {
            self.compactor = AutoCompactor(
                parts.configuration.autoCompaction,
                ticksPerSecond: UInt64(parts.options.ticksPerSecond)
            )
        }
    }

    func start(_ transport: PeerTransport, _ listener: PeerListener) {
        self.logger.set(.memberID, to: String(self.core.id, radix: 16))
        self.logger.set(.clusterID, to: String(self.core.header.clusterID, radix: 16))
        self.logger.set(.term, to: "\(self.core.term)")
        self.logged.clusterVersion = self.core.cluster.version?.description
        self.transport = transport
        self.updatePeers()
        transport.serve(listener)
        self.startTicking()
        self.scheduleTurn()
        self.awaitReadiness()
        self.scrub()
        self.followFreeMemory()
    }

    // Time.

    private func startTicking() {
        self.lastTickAt = MonotonicClock.sinceBoot()
        self.setAlarm()
    }

    /// Has the loop wake up when time alone makes the core do something, and not before: ticks are
    /// counted when somebody needs them, so that an idle member sleeps from heartbeat to heartbeat.
    func setAlarm() {
        guard !self.isOver else { return }
        let at = self.lastTickAt + Int64(self.core.ticksUntilDue) * self.tickNanoseconds
        // An alarm that is too early costs a wake-up, and setting it anew nearly as much.
        if self.alarm != nil, self.alarmAt <= at { return }
        self.alarm?.cancel()
        self.alarmAt = at
        let wait = max(0, at - MonotonicClock.sinceBoot())
        let bound = NIOLoopBound(self, eventLoop: self.loop)
        self.alarm = self.loop.scheduleTask(in: .nanoseconds(wait)) {
            let member = bound.value
            member.alarm = nil
            member.countTicks()
            member.setAlarm()
        }
    }

    /// Counts the ticks since the last time; the clock goes on while the machine sleeps, so a long
    /// pause arrives as many ticks at once.
    func countTicks() {
        // First, or the ticks would count towards a stall of a batch that has finished.
        self.collectLogBatch()
        self.now = MonotonicClock.sinceBoot()
        let count = (self.now - self.lastTickAt) / self.tickNanoseconds
        guard count > 0 else { return }
        self.lastTickAt += count * self.tickNanoseconds
        self.ticks += UInt64(count)
        self.core.tick(UInt64(count))
        self.endLeaderBoundStreams()
        self.compact()
        if self.core.v2Store.nextExpiry != nil { self.core.expireV2(at: V2Service.wallTime) }
        self.scheduleTurn()
    }

    /// Counts the ticks before the first input of a turn: what comes now is to be timed from now,
    /// not from the last tick that somebody needed.
    func beginTurn() {
        if !self.isTurnScheduled { self.countTicks() }
    }

    /// Has the core flushed once, after everything else that this turn of the loop brings.
    func scheduleTurn() {
        guard !self.isTurnScheduled else { return }
        self.isTurnScheduled = true
        self.loop.assumeIsolated().execute { self.turn() }
    }

    /// Has the core flushed again once the sockets were looked at.
    ///
    /// The loop does not look at them before it has run out of tasks: turns that followed each other
    /// as tasks would keep messages of peers waiting until the last one, and a leader would take
    /// them for dead.
    func scheduleNextTurn() {
        guard !self.isTurnScheduled else { return }
        self.isTurnScheduled = true
        self.pacer.afterNextPoll { self.turn() }
    }

    // Readiness.

    /// Waits until a read would be linearizable: there is a leader and this member has caught up.
    private func awaitReadiness() {
        self.ask(.readBarrier) { outcome in
            guard case .message = outcome else {
                // Every attempt waits for a leader by itself.
                let bound = NIOLoopBound(self, eventLoop: self.loop)
                self.loop.scheduleTask(in: .milliseconds(100)) { bound.value.awaitReadiness() }
                return
            }
            self.checkAtStart {
                let ready = self.becameReady
                self.becameReady = nil
                ready?()
                self.beginCorruptionChecks()
                self.scheduleSpaceCheck()
            }
        }
    }

    // Requests of the shell's own.

    /// Asks the core for something; `body` is called in a later turn.
    func ask(
        _ request: ReplicaRequest,
        by caller: Caller = .nobody,
        isRedirectable: Bool = false,
        _ body: @escaping (PendingCalls.Outcome) -> Void
    ) {
        self.beginTurn()
        let token = self.pending.add(.closure(body), isRedirectable: isRedirectable)
        self.core.request(token, request, by: caller)
        self.scheduleTurn()
    }

    /// The header of answers that the shell gives by itself.
    var header: ResponseHeader {
        var header = self.core.header
        header.revision = self.core.revision
        return header
    }

    // The end.

    /// Ends the member because going on would be wrong; what is acknowledged is durable.
    func fail(_ sentence: String) {
        self.finish(ProgramError(sentence))
    }

    /// Tells the program that the member is over.
    func finish(_ error: ProgramError?) {
        guard let ended = self.ended else { return }
        self.ended = nil
        self.isEnding = true
        self.isOver = true
        self.alarm?.cancel()
        ended(error)
    }
}

/// What a member is made of, found or made before its loop takes over.
struct MemberParts: Sendable {
    let configuration: ServerConfiguration
    let logger: Logger
    let directory: MemberDirectory
    let disk: FileDisk
    let database: LMDBDatabase
    let log: ReplicaLog
    var options: ReplicaOptions
    /// Whom a joining member knows from others.
    let knownMembers: [ClusterMember]
    let tickNanoseconds: Int64
}
