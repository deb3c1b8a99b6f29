import Basics
import CDiskCalls
package import ClusterModel
import Glibc
import LabPlatform
package import Platform
import Synchronization
import Tracing

/// The disk of one member, as its processes see it: with the faults that are set, and its unsynced changes.
package final class MemberDisk: Sendable {
    package enum Condition: Hashable, Sendable {
        /// Each sync takes this much longer; nil holds it until the condition ends.
        case slow(Duration?)
        /// Writes, allocations and creations fail with ENOSPC.
        ///
        /// As on a copy-on-write file system, that includes overwriting.
        case full
        /// Syncs fail with EIO.
        ///
        /// The dirty pages are kept, although Linux may drop them after a real failure.
        case failing
    }

    private struct State {
        var interception: DiskInterception
        var conditions: [Int: Condition] = [:]
        /// The file names of the conditions that do not affect all files.
        var patterns: [Int: String] = [:]
        /// The number of calls that each condition has delayed or failed.
        var hits: [Int: Int] = [:]
        var gaps = DiskGapLog()
        var interruptions = InterruptedCalls()
        var directories: [String] = []
        var untestedFiles: [String] = []
        var hasSeenWrites = false
        var hasSyncedSinceReady = false
        var wasReady = false
        var trap: FileCallTrap?
        var changes = UnsyncedChanges()
        /// The number of the current process, to ignore the late writes of an earlier one.
        var process = 0
        /// The number of the first process after the last power loss.
        var firstPoweredProcess = 0
        /// The seed of a power loss that has begun; no call proceeds from then on.
        var outage: (seed: UInt64, dropsAll: Bool)?
        var exitTime = Int64.min
        var readLog = FileReadLog()
        var lastLoss: Result<PowerLoss, PlatformError>?

        /// A sync that has begun completes after a kill, but not after a power loss.
        func completesSyncs(of listener: CallListener) -> Bool {
            self.outage == nil && listener.process >= self.firstPoweredProcess
        }

        func matching(_ call: DiskCall, _ matches: (Condition) -> Bool) -> [Int: Condition] {
            self.conditions.filter {
                matches($0.value) && self.patterns[$0.key].map(call.concerns) != false
            }
        }

        /// The conditions that match, which are counted as hits.
        mutating func hit(by call: DiskCall, _ matches: (Condition) -> Bool) -> [Int: Condition] {
            let found = self.matching(call, matches)
            for id in found.keys { self.hits[id, default: 0] += 1 }
            return found
        }
    }

    private let tern: String
    private let notesInterruptions: Bool
    package let outsideSyncs: OutsideSyncs?
    /// It gets its calls from the disk, because a process can have only one listener.
    package let clock: MemberClock?
    private let state: Mutex<State>

    /// A healthy disk; `tern` is the executable that installs the filter.
    package init(
        _ interception: DiskInterception,
        outsideSyncs: OutsideSyncs? = nil,
        clock: MemberClock? = nil,
        notesInterruptions: Bool = true,
        tern: String = "/proc/self/exe"
    ) {
        self.outsideSyncs = outsideSyncs
        self.clock = clock
        self.notesInterruptions = notesInterruptions
        self.state = Mutex(State(interception: interception))
        self.tern = tern
    }

    /// It may change only while no process runs.
    package var interception: DiskInterception {
        get { self.state.withLock { $0.interception } }
        set { self.state.withLock { $0.interception = newValue } }
    }

    /// Starts a process whose files in these directories are on this disk.
    ///
    /// `processEnded` must follow its end.
    package func start(_ plan: ProcessPlan, directories: [String]) async throws -> ChildProcess {
        let locator = FileLocator(directories: directories.map(Files.canonical)) { start in
            self.state.withLock { $0.readLog.noteWait(start..<MonotonicClock.now()) }
        }
        self.state.withLock { $0.directories = locator.directories }
        let wasSynced = self.takeOutsideSyncs()
        self.expectStart(in: .zero)
        if self.interception == .writes {
            await self.withChangesOnThread { changes in
                let listing = DirectoryListing(of: locator.directories)
                locator.adopt(listing)
                changes.beginProcess(
                    in: locator.directories,
                    finding: listing,
                    wasSyncedOutside: wasSynced
                )
            }
        }
        self.state.withLock { $0.readLog.cancelExpectedStart() }
        let child: ChildProcess
        let descriptor: Int32
        do {
            (child, descriptor) = try await self.interception.start(
                plan,
                through: self.tern,
                withClock: self.clock != nil
            )
        } catch {
            let listing = await self.listFiles()
            self.state.withLock { $0.changes.endProcess(leaving: listing) }
            throw error
        }
        let listener = CallListener(descriptor, process: self.state.withLock { $0.process })
        let reader = DiskCallReader(locator: locator) { id in
            self.state.withLock { $0.changes.contains(id) }
        }
        DetachedThread.start {
            var call = tern_disk_call()
            var detector = InterruptionDetector()
            while tern_disk_receive(listener.descriptor, &call) {
                let now = MonotonicClock.now()
                if self.notesInterruptions, detector.followsInterruption(call, at: now) {
                    self.state.withLock { $0.interruptions.note(at: now) }
                }
                self.receive(call, through: reader, listener)
            }
        }
        return child
    }

    /// When the lab noticed that a signal had interrupted a call, on the monotonic clock.
    package var interruptions: [Int64] { self.state.withLock { $0.interruptions.times } }

    package var readLog: FileReadLog { self.state.withLock { $0.readLog } }

    /// Notes when the member is wanted back; from then on, a read of its files delays it.
    package func expectStart(in time: Duration) {
        self.state.withLock { $0.readLog.expectStart(at: MonotonicClock.now() + time.nanoseconds) }
    }

    /// Notes that a fault keeps the member down for this long after its next exit; nil for until the final heal.
    package func planDowntime(_ length: Duration?) {
        self.state.withLock { $0.readLog.planDowntime(length?.nanoseconds) }
    }

    /// When it learned of the last exit, on the monotonic clock.
    package var exitTime: Int64 { self.state.withLock { $0.exitTime } }

    /// Lists the files whose writes are intercepted, without holding up the supervisor.
    private func listFiles() async -> DirectoryListing {
        guard self.interception == .writes else { return DirectoryListing(of: []) }
        let directories = self.state.withLock { $0.directories }
        return await withCheckedContinuation { continuation in
            DetachedThread.start {
                continuation.resume(returning: DirectoryListing(of: directories))
            }
        }
    }

    /// Reads whole files between two processes, without holding up the supervisor or its questions to the disk.
    private func withChangesOnThread<Value: Sendable>(
        _ body: @escaping @Sendable (inout UnsyncedChanges) -> Value
    ) async -> Value {
        await withCheckedContinuation { continuation in
            DetachedThread.start {
                var changes = self.state.withLock { $0.changes }
                self.state.withLock { $0.readLog.begin(at: MonotonicClock.now()) }
                let value = body(&changes)
                self.state.withLock { state in
                    state.changes = changes
                    state.readLog.end(at: MonotonicClock.now())
                }
                continuation.resume(returning: value)
            }
        }
    }

    private func receive(
        _ call: tern_disk_call,
        through reader: DiskCallReader,
        _ listener: CallListener
    ) {
        self.state.withLock { $0.changes.noteReturn(of: call.thread) }
        if let clock = self.clock, call.action == .TERN_DISK_CLOCK {
            return clock.serve(call, listener)
        }
        guard LibuvRing.resembles(call) else { return self.serve(call, through: reader, listener) }
        DetachedThread.start {
            if LibuvRing.isLinked(by: call.thread) {
                tern_disk_answer(listener.descriptor, call.id, ENOSYS)
            } else if tern_disk_is_waiting(listener.descriptor, call.id) {
                self.serve(call, through: reader, listener)
            }
        }
    }

    private func serve(
        _ call: tern_disk_call,
        through reader: DiskCallReader,
        _ listener: CallListener
    ) {
        self.noteGaps(of: call, through: reader)
        guard call.action.isSync || self.interception == .writes else {
            return tern_disk_continue(listener.descriptor, call.id)
        }
        let own = reader.read(call)
        // The files of a caller that was killed meanwhile only seem to be hidden.
        if case .opaque = own, !tern_disk_is_waiting(listener.descriptor, call.id) { return }
        if own == nil, [.TERN_DISK_SYNC, .TERN_DISK_SYNC_MAPPING].contains(call.action) {
            self.outsideSyncs?.note(call)
        }
        guard own == nil, call.action == .TERN_DISK_SYNC else {
            return self.serve(own, id: call.id, thread: call.thread, listener)
        }
        // The file may be moved into the directories later.
        self.continueSync(call.id, listener) {
            $0.noteSync(ofOutside: DiskCallReader.handle(of: call))
        }
    }

    private func noteGaps(of call: tern_disk_call, through reader: DiskCallReader) {
        if call.action == .TERN_DISK_SET_UP_IO_URING {
            self.clock?.noteLasting(.ioUring)
            return self.state.withLock { state in
                let faults = Array(state.conditions.keys)
                state.gaps.noteIOUring(during: faults)
            }
        }
        guard self.state.withLock({ !$0.conditions.isEmpty }), let sync = reader.otherSync(in: call)
        else { return }
        self.state.withLock { state in
            let faults = state.matching(sync.call) { $0 != .full }.keys
            state.gaps.note(sync.gap, during: faults)
        }
    }

    /// Looks for files that these processes have changed past a fault, which must still be set.
    package func inspect(_ processes: [Int32], for id: Int) {
        let (condition, pattern, start, directories) = self.state.withLock {
            ($0.conditions[id], $0.patterns[id], $0.gaps.start(of: id), $0.directories)
        }
        guard let condition, let start else { return }
        let files = HeldFiles(in: directories, named: pattern, changedSince: start)
        let isFull = condition == .full
        let hasGap = processes.contains {
            isFull ? files.areMapped(by: $0) : files.areSynchronous(in: $0)
        }
        guard hasGap else { return }
        self.state.withLock { $0.gaps.note(isFull ? .mapping : .synchronousWrites, during: [id]) }
    }

    /// The differences from the real fault that the member has met under a fault.
    package func gaps(of id: Int) -> Set<DiskGap> { self.state.withLock { $0.gaps.gaps(of: id) } }

    /// Whether any file in its directories has data.
    package var hasFiles: Bool {
        DirectoryListing(of: self.state.withLock { $0.directories }).entries.values
            .contains(where: \.hasData)
    }

    /// Makes the changes before the first readiness durable, as the kernel's writeback does in a cluster of any age.
    ///
    /// A store that never syncs would otherwise lose its membership, and serve nothing that could be checked.
    package func bootstrapped() {
        self.state.withLock { state in
            if !state.wasReady, state.outage == nil {
                let start = MonotonicClock.now()
                state.changes.commitAll()
                state.readLog.noteWait(start..<MonotonicClock.now())
            }
            state.wasReady = true
        }
    }

    /// Completes a power loss; after any other end, the changes stay unsynced in the page cache.
    package func processEnded() async {
        self.clock?.processEnded()
        let outage = self.state.withLock { state in
            state.exitTime = MonotonicClock.now()
            state.process += 1
            state.gaps.endProcess()
            state.trap.take()?.disarm()
            if state.interception == .writes { state.readLog.begin(atExit: state.exitTime) }
            if state.outage != nil { state.firstPoweredProcess = state.process }
            return state.outage.take()
        }
        let listing = await self.listFiles()
        let wasSyncedOutside = self.takeOutsideSyncs()
        self.state.withLock { state in
            if wasSyncedOutside { state.changes.keepAllUntested() }
            state.changes.endProcess(leaving: listing)
            // A power loss goes on to read the contents.
            if outage == nil { state.readLog.end(at: MonotonicClock.now()) }
        }
        guard let outage else { return }
        let outcome = await self.withChangesOnThread { changes in
            changes.keepFilesWithUnseenChanges()
            // That may have taken seconds.
            if self.takeOutsideSyncs() { changes.keepAllUntested() }
            var random = SeededRandom(seed: outage.seed)
            return Result { () throws(PlatformError) in
                try changes.lose(by: &random, dropsAll: outage.dropsAll)
            }
        }
        self.state.withLock { state in
            state.lastLoss = outcome.map(\.loss)
            switch outcome {
            case .success(let result): state.untestedFiles = result.untested
            case .failure: state.changes = UnsyncedChanges()
            }
        }
    }

    /// Whether another program has synced the files since the last call.
    private func takeOutsideSyncs() -> Bool {
        self.outsideSyncs?.takeMarkers(of: self.state.withLock { $0.directories }) ?? false
    }

    /// Sets a condition under a fault's number, or ends it with nil.
    ///
    /// A condition outlasts the member's processes.
    package func set(_ condition: Condition?, for id: Int, files pattern: String? = nil) {
        self.state.withLock { state in
            (state.conditions[id], state.patterns[id]) = (condition, pattern)
            if condition != nil { state.gaps.begin(id, at: WallTime.now()) }
        }
    }

    package func hasCondition(for id: Int) -> Bool {
        self.state.withLock { $0.conditions[id] != nil }
    }

    /// Shows the calls of the current process to a trap, which replaces any earlier one.
    package func arm(_ trap: FileCallTrap) -> FileCallTrap {
        self.state.withLock { $0.trap = trap }
        return trap
    }

    /// The number of calls that a fault has delayed or failed.
    package func hits(of id: Int) -> Int { self.state.withLock { $0.hits[id] ?? 0 } }

    /// Whether any process has written to it.
    package var hasSeenWrites: Bool { self.state.withLock { $0.hasSeenWrites } }

    package var hasSyncedSinceReady: Bool { self.state.withLock { $0.hasSyncedSinceReady } }

    /// Stops the disk; the end of the process then loses its unsynced changes.
    package func cutPower(seed: UInt64, dropsAll: Bool = false) {
        self.state.withLock { state in
            state.outage = (seed, dropsAll)
            state.lastLoss = nil
            state.untestedFiles = []
        }
    }

    /// The canonical paths of the files in which the last power loss kept data that may not have been durable.
    package var untestedFiles: [String] { self.state.withLock { $0.untestedFiles } }

    /// The outcome of the last `cutPower`; nil if no process has ended since.
    package func takePowerLoss() throws(PlatformError) -> PowerLoss? {
        try self.state.withLock { state in
            defer { (state.outage, state.lastLoss) = (nil, nil) }
            return state.lastLoss
        }?.get()
    }

    private func serve(_ call: DiskCall?, id: UInt64, thread: pid_t, _ listener: CallListener) {
        guard let call else { return tern_disk_continue(listener.descriptor, id) }
        let trap = self.state.withLock { $0.trap }
        let resume: @Sendable () -> Void = { self.serve(call, id: id, thread: thread, listener) }
        if let trap, trap.holds(call, resume: resume) { return }
        if case .sync(let scope) = call { return self.serveSync(of: scope, id: id, listener) }
        if self.serveChange(call, id: id, thread: thread, listener) { return }
        DetachedThread.start {
            while !self.serveChange(call, id: id, thread: thread, listener) { usleep(100) }
        }
    }

    /// False if the call must wait for another on its file.
    private func serveChange(
        _ call: DiskCall,
        id: UInt64,
        thread: pid_t,
        _ listener: CallListener
    ) -> Bool {
        self.state.withLock { state in
            guard state.outage == nil, state.process == listener.process else { return true }
            let full = call.needsSpace ? state.hit(by: call, { $0 == .full }) : [:]
            guard full.isEmpty else {
                if case .asynchronous = call { state.gaps.note(.earlyAIOError, during: full.keys) }
                tern_disk_answer(listener.descriptor, id, ENOSPC)
                return true
            }
            guard state.changes.prepare(for: call) else { return false }
            if case .write = call { state.hasSeenWrites = true }
            if let written = state.changes.note(call, by: thread) {
                tern_disk_return(listener.descriptor, id, written)
            } else {
                tern_disk_continue(listener.descriptor, id)
            }
            return true
        }
    }

    private func serveSync(of scope: DiskCall.Scope, id: UInt64, _ listener: CallListener) {
        let (conditions, interval) = self.state.withLock { state in
            let conditions = state.hit(by: .sync(scope)) { condition in
                switch condition {
                case .slow: true
                case .failing: scope.canFail
                case .full: false
                }
            }
            if case .file(let file) = scope {
                let failing = conditions.filter { $0.value == .failing }
                state.gaps.noteSync(of: file, failedBy: Array(failing.keys))
            }
            if state.wasReady { state.hasSyncedSinceReady = true }
            return (conditions, state.changes.beginSync(of: scope))
        }
        guard !conditions.values.contains(.failing) else {
            return tern_disk_answer(listener.descriptor, id, EIO)
        }
        guard !conditions.isEmpty || self.interception == .writes else {
            return tern_disk_continue(listener.descriptor, id)
        }
        DetachedThread.start {
            self.delay(id, by: conditions, listener)
            switch scope {
            case .file(let file): self.sync(file, through: interval, id: id, listener)
            case .mappings(let mappings): self.continueSync(id, listener) { $0.commit(mappings) }
            case .disk:
                let start = MonotonicClock.now()
                self.continueSync(id, listener) { $0.commitAll() }
                self.state.withLock { $0.readLog.noteWait(start..<MonotonicClock.now()) }
            }
        }
    }

    /// Syncs in the caller's place, to learn when the changes are durable.
    private func sync(
        _ file: DiskCall.File,
        through interval: Int,
        id: UInt64,
        _ listener: CallListener
    ) {
        let fileID = FileID(of: file)
        guard let own = OpenFile(file, flags: O_RDONLY) else {
            return self.continueSync(id, listener) { $0.endSync(of: fileID, through: interval) }
        }
        let error = withExtendedLifetime(own) { fdatasync(own.descriptor) == 0 ? 0 : errno }
        self.state.withLock { state in
            guard state.completesSyncs(of: listener) else { return }
            if error == 0 { state.changes.endSync(of: fileID, through: interval) }
            tern_disk_answer(listener.descriptor, id, error)
        }
    }

    /// Leaves a sync to the kernel.
    ///
    /// The lab does not see its end, so its changes count as durable from its start.
    private func continueSync(
        _ id: UInt64,
        _ listener: CallListener,
        commit: (inout UnsyncedChanges) -> Void
    ) {
        self.state.withLock { state in
            guard state.completesSyncs(of: listener) else { return }
            commit(&state.changes)
            tern_disk_continue(listener.descriptor, id)
        }
    }

    /// Waits until each slow condition has had its time or has ended, or the caller is gone.
    private func delay(_ id: UInt64, by conditions: [Int: Condition], _ listener: CallListener) {
        let start = ContinuousClock.now
        for case (let fault, .slow(let latency)) in conditions {
            while latency.map({ ContinuousClock.now < start + $0 }) ?? true,
                self.state.withLock({ $0.conditions[fault] != nil }),
                tern_disk_is_waiting(listener.descriptor, id)
            {
                usleep(1_000)
            }
        }
    }
}
