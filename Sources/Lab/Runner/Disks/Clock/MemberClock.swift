import CDiskCalls
import ClusterModel
import Glibc
import Platform
import Synchronization
import Tracing

/// The wall clock of a system's member, as all its processes see it; `docs/lab/clocks.md` has its reach.
///
/// Each program is patched when it starts. The kernel compares deadlines with the true time and gives it to
/// files, so the lab performs the calls that concern them.
package final class MemberClock: Sendable {
    /// What has been seen since the start of the last jump.
    package struct Sightings: Sendable {
        /// The processes that have read the clock.
        package var readers: Set<Int32> = []
        package var gaps: Set<ClockGap> = []
    }

    private struct PosixTimer: Hashable {
        let process: Int32
        let number: UInt32
    }

    private struct State {
        var offset: Int64 = 0
        var hasJumped = false
        var sightings = Sightings()
        var fileTimes = FileTimes()
        /// What the running processes have set up, and any later jump misses.
        var lastingGaps: Set<ClockGap> = []
        /// When each timer of `timer_settime` on the wall clock expires for the last time.
        var posixTimers: [PosixTimer: Int64] = [:]
    }

    /// The reason why this machine cannot shift such a clock; nil if it can.
    package static let obstacle: String? = {
        if let obstacle = ProcessClock.obstacle ?? DiskInterception.obstacle { return obstacle }
        guard case .failure(let error) = ClockPatch.layout else { return nil }
        return "clock faults need a kernel whose vDSO can be patched (\(error))"
    }()

    private static let userNamespace = try? Files.destination(ofLink: "/proc/self/ns/user")

    /// Marks the patches of this member.
    private let number = UInt64.random(in: .min ... .max)
    /// A step holds this lock, so that no call finds the clock, the waits and the timers in disagreement.
    private let state = Mutex(State())
    private let waits = HeldWaits()

    package init() {}

    package var sightings: Sightings { self.state.withLock { $0.sightings } }

    /// Sets the distance from the true time in nanoseconds, for these processes with their waits and for new ones.
    ///
    /// It waits for each thread that it has to interrupt. The later jumps of a strobe keep what was sighted.
    package func jump(to offset: Int64, in processes: [Int32], keepsSightings: Bool = false) {
        let running = self.state.withLock { state in
            let step = offset - state.offset
            (state.offset, state.hasJumped) = (offset, true)
            if offset != 0, !keepsSightings { state.sightings = Sightings(gaps: state.lastingGaps) }
            // Files get the time of the kernel's last tick.
            state.fileTimes.step(to: offset, at: WallTime.now(CLOCK_REALTIME_COARSE))
            let reached = processes.filter { self.set(offset, in: $0) }
            state.sightings.gaps.formUnion(TimerFiles.step(by: step, in: reached))
            let now = WallTime.now()
            state.posixTimers = state.posixTimers.filter {
                $0.value > now && reached.contains($0.key.process)
            }
            if !state.posixTimers.isEmpty {
                state.sightings.gaps.insert(.deadlines(call: "timer_settime"))
            }
            return self.waits.step(to: offset)
        }
        for call in running where self.owns(call.thread) && !self.waits.holds(call.thread) {
            if call.clock.action == .TERN_CLOCK_OTHER_WAIT {
                guard tern_clock_is_in_call(call.thread, call.clock) else { continue }
                self.note(.deadlines(call: call.clock.callName))
            } else if !tern_clock_restart_wait(call.thread, call.clock),
                !self.waits.holds(call.thread)
            {
                self.note(.runningWait)
            }
        }
    }

    /// Whether a process or a thread has the patch of this member.
    package func owns(_ thread: Int32) -> Bool { self.offset(in: thread) != nil }

    /// The distance from the true time that is in a process's memory; nil if it lacks the patch.
    package func offset(in thread: Int32) -> Int64? { try? self.patch(of: thread).offset() }

    /// Gives a running process the current offset; false if it has no patch, or its memory is closed to the lab.
    ///
    /// With `awaitingRead`, its next read of the clock is sighted.
    package func align(_ pid: Int32, awaitingRead: Bool) -> Bool {
        // The lock keeps an older offset from overwriting a newer one.
        self.state.withLock { state in
            guard self.set(state.offset, in: pid) else { return false }
            guard awaitingRead, !state.sightings.readers.contains(pid) else { return true }
            return (try? self.patch(of: pid).report(reads: true)) != nil
        }
    }

    /// Notes a gap that lasts until the member's next start.
    func noteLasting(_ gap: ClockGap) {
        self.state.withLock { state in
            state.lastingGaps.insert(gap)
            if state.offset != 0 { state.sightings.gaps.insert(gap) }
        }
    }

    func processEnded() { self.state.withLock { ($0.lastingGaps, $0.posixTimers) = ([], [:]) } }

    func serve(_ call: tern_disk_call, _ listener: CallListener) {
        let process = TracedProcess(thread: call.thread)
        var isAnswered = false
        switch call.clock.action {
        case .TERN_CLOCK_NONE: break
        case .TERN_CLOCK_START:
            // A process that stays without the patch fails the probe of a jump.
            self.state.withLock { try? self.patch(of: call.thread).install(offset: $0.offset) }
        case .TERN_CLOCK_GET_TIME, .TERN_CLOCK_GET_TIME_OF_DAY, .TERN_CLOCK_GET_SECONDS:
            isAnswered = self.answer(read: call, of: process, listener)
        case .TERN_CLOCK_WAIT_FOR_FUTEX, .TERN_CLOCK_SLEEP, .TERN_CLOCK_OTHER_WAIT:
            isAnswered = self.answer(wait: call, listener)
        case .TERN_CLOCK_SET_TIMER_FILE:
            isAnswered = self.answer(timer: call, of: process, listener)
        case .TERN_CLOCK_SET_POSIX_TIMER: self.note(posixTimer: call.clock, of: process)
        case .TERN_CLOCK_GET_FILE_TIMES: isAnswered = self.answer(stat: call, listener)
        case .TERN_CLOCK_SET_FILE_TIMES:
            self.state.withLock { state in
                state.fileTimes.choose(call.clock.accessed)
                state.fileTimes.choose(call.clock.modified)
            }
        case .TERN_CLOCK_GET_ADJUSTMENT:
            self.state.withLock { if $0.offset != 0 { $0.sightings.gaps.insert(.adjtimex) } }
        case .TERN_CLOCK_ENABLE_SOCKET_TIMES: self.noteLasting(.socketTimes)
        }
        if !isAnswered { tern_disk_continue(listener.descriptor, call.id) }
    }

    private func patch(of thread: Int32) throws -> ClockPatch {
        try ClockPatch(in: TracedProcess(thread: thread), owner: self.number)
    }

    /// False if the process has no patch, and so keeps the true time.
    private func set(_ offset: Int64, in thread: Int32) -> Bool {
        (try? self.patch(of: thread).set(offset: offset)) ?? false
    }

    private func note(_ gap: ClockGap) {
        self.state.withLock { _ = $0.sightings.gaps.insert(gap) }
    }

    private func note(posixTimer call: tern_clock_call, of process: TracedProcess) {
        guard let pid = process.processID else { return }
        self.state.withLock { state in
            let timer = PosixTimer(process: pid, number: call.value)
            state.posixTimers[timer] = call.interval > 0 ? .max : call.deadline
            if state.offset != 0 { state.sightings.gaps.insert(.deadlines(call: call.callName)) }
        }
    }

    /// Answers a read that bypasses the vDSO; the patch shifts the others itself.
    private func answer(
        read call: tern_disk_call,
        of process: TracedProcess,
        _ listener: CallListener
    ) -> Bool {
        guard self.state.withLock({ $0.hasJumped }),
            let patch = try? ClockPatch(in: process, owner: self.number),
            let offset = try? patch.offset()
        else { return false }
        if offset != 0, let pid = process.processID {
            self.state.withLock { _ = $0.sightings.readers.insert(pid) }
        }
        guard !patch.code.contains(Int(truncatingIfNeeded: call.clock.instruction)) else {
            try? patch.report(reads: false)
            return false
        }
        guard offset != 0 else { return false }
        let now = WallTime.now(clockid_t(call.clock.value)) + offset
        let (seconds, nanoseconds) = now.quotientAndRemainder(dividingBy: 1_000_000_000)
        let (words, result): ([Int64], Int) =
            switch call.clock.action {
            case .TERN_CLOCK_GET_TIME: ([seconds, nanoseconds], 0)
            case .TERN_CLOCK_GET_TIME_OF_DAY: ([seconds, nanoseconds / 1_000], 0)
            default: (call.clock.address == 0 ? [] : [seconds], Int(seconds))
            }
        guard tern_clock_write(call.thread, call.clock.address, words, words.count) else {
            return false
        }
        tern_disk_return(listener.descriptor, call.id, result)
        return true
    }

    private func answer(wait call: tern_disk_call, _ listener: CallListener) -> Bool {
        self.state.withLock { state in
            // A process that was forked during a step may have missed it.
            guard !state.hasJumped || self.set(state.offset, in: call.thread) else { return false }
            if state.offset != 0, call.clock.action == .TERN_CLOCK_OTHER_WAIT {
                state.sightings.gaps.insert(.deadlines(call: call.clock.callName))
            }
            self.waits.serve(call, listener)
            if self.waits.isCrowded { state.sightings.gaps.insert(.manyWaits) }
            return true
        }
    }

    private func answer(
        timer call: tern_disk_call,
        of process: TracedProcess,
        _ listener: CallListener
    ) -> Bool {
        self.state.withLock { state in
            guard state.offset != 0, self.set(state.offset, in: call.thread) else { return false }
            guard let pid = process.processID,
                tern_clock_set_timer(pid, call.clock, call.clock.deadline - state.offset)
            else {
                state.sightings.gaps.insert(.deadlines(call: call.clock.callName))
                return false
            }
            tern_disk_answer(listener.descriptor, call.id, 0)
            return true
        }
    }

    private func answer(stat call: tern_disk_call, _ listener: CallListener) -> Bool {
        var file = tern_clock_file()
        guard self.state.withLock({ $0.hasJumped }),
            tern_clock_read_file(call.thread, call.clock, &file)
        else { return false }
        let (isShifted, offset) = self.state.withLock { state in
            let (times, original) = (state.fileTimes, file.times)
            file.accessed = times.shiftedUnlessChosen(file.accessed)
            file.modified = times.shiftedUnlessChosen(file.modified)
            file.changed = times.shifted(file.changed)
            file.created = times.shifted(file.created)
            return (file.times != original, state.offset)
        }
        // During a jump, the file might change before the kernel has answered.
        guard isShifted || offset != 0 else { return false }
        let namespace = try? Files.destination(ofLink: "/proc/\(call.thread)/ns/user")
        guard namespace == Self.userNamespace else {
            if isShifted, namespace != nil { self.note(.fileTimes) }
            return false
        }
        guard tern_clock_write_file(call.thread, call.clock, file) else { return false }
        tern_disk_answer(listener.descriptor, call.id, 0)
        return true
    }
}

extension tern_clock_call {
    fileprivate var callName: String {
        withUnsafeBytes(of: self.name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }
}

extension tern_clock_file {
    fileprivate var times: [Int64] { [self.accessed, self.modified, self.changed, self.created] }
}
