import Disks
package import Faults
import LabPlatform
import Launchers
import Platform

/// Makes the wall clock of a system's members jump, in all their processes and across restarts.
package actor WallClockDriver: FaultDriver {
    /// A process that was forked during a jump has the old offset until the next sweep.
    private static let sweepInterval = Duration.milliseconds(50)

    private let fault: ClockFault
    private let strobe = ClockStrobe()
    private let injector: FaultInjector
    private var sweeper: Task<Void, Never>?
    /// The most processes of each member that had the shifted time at once.
    private var reached: [String: Int] = [:]
    /// The programs of each member that have stayed without the patch.
    private var unreached: [String: Set<String>] = [:]
    /// The processes without it in the last sweep; a new program has none for a moment.
    private var suspects: [Int32: ContinuousClock.Instant] = [:]

    /// The daemons of each member that only their patch shows to be its own.
    private var strays: [String: [ProcessTree]] = [:]

    package init?(_ fault: Fault, injector: FaultInjector) {
        guard let clock = fault.clock else { return nil }
        self.fault = clock
        self.injector = injector
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        try await self.injector.requireFreeClocks(of: action.members, for: fault)
        for member in action.members where await self.clock(of: member) == nil {
            throw ChaosError.notIntercepted(fault)
        }
    }

    package func apply(_ fault: ActiveFault) async {
        let members = fault.action.members
        await self.step(members, to: self.fault.jump)
        await self.sweep(members, awaitingReads: true)
        self.sweeper = Task {
            while (try? await Task.sleep(for: Self.sweepInterval)) != nil {
                await self.sweep(members, awaitingReads: true)
            }
        }
    }

    package func recheck(_ fault: ActiveFault) -> [String] { [] }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async {
        await self.strobe.stop()
        self.sweeper?.cancel()
        await self.sweeper?.value
        let members = fault.action.members
        await self.step(members, to: 0)
        for _ in 0..<2 {
            await self.sweep(members, awaitingReads: false)
            try? await Task.sleep(for: Self.sweepInterval)
        }
    }

    private func clock(of member: String) async -> MemberClock? {
        await self.injector.units.launcher(of: member)?.disk(of: member)?.clock
    }

    private func processes(of member: String) async -> [ProcessState] {
        let tree = await self.injector.units.launcher(of: member)?.processTree(of: member)
        let trees = [tree].compactMap(\.self) + (self.strays[member] ?? [])
        return trees.flatMap(\.processes)
    }

    /// Returns the offsets that are read back from the processes which have the patch.
    @discardableResult
    private func step(
        _ members: [String],
        to offset: Int64,
        isStrobe: Bool = false
    ) async -> [Int64] {
        var offsets: [Int64] = []
        let lab = ProcessIdentity.current.pid
        let children = ProcessTable.all().filter { $0.parent == lab }.map(\.pid)
        for member in members {
            guard let clock = await self.clock(of: member) else { continue }
            self.strays[member] = nil
            let known = Set(await self.processes(of: member).map(\.pid))
            self.strays[member] = children.filter { !known.contains($0) && clock.owns($0) }
                .map { ProcessTree(ProcessIdentity(pid: $0)) }
            let processes = await self.processes(of: member).map(\.pid)
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                DetachedThread.start {
                    clock.jump(to: offset, in: processes, keepsSightings: isStrobe)
                    continuation.resume()
                }
            }
            offsets += processes.compactMap(clock.offset(in:))
        }
        return offsets
    }

    private func sweep(_ members: [String], awaitingReads: Bool) async {
        var suspects: [Int32: ContinuousClock.Instant] = [:]
        for member in members {
            guard let clock = await self.clock(of: member) else { continue }
            // One proof is enough, and each stops a thread until the lab has seen its read.
            let needsProof = awaitingReads && clock.sightings.readers.isEmpty
            let all = await self.processes(of: member)
            let missed = all.filter { !clock.align($0.pid, awaitingRead: needsProof) }
            if awaitingReads {
                self.reached[member] = max(self.reached[member] ?? 0, all.count - missed.count)
            }
            for process in missed {
                // A stopped process cannot get to its patch, and a dying one has no memory.
                guard let state = ProcessTable.state(of: process.pid), "RS".contains(state.state)
                else { continue }
                let since = self.suspects[process.pid] ?? .now
                suspects[process.pid] = since
                if since + .milliseconds(500) < .now {
                    self.unreached[member, default: []].insert(process.command)
                }
            }
        }
        self.suspects = suspects
    }

    /// A strobe begins once its first jump is proved.
    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        let results = await self.probeMembers(of: fault, phase)
        guard phase == .during else { return await results + self.strobe.results }
        await self.strobe.start(self.fault) {
            await self.step(fault.action.members, to: $0, isStrobe: true)
        }
        return results
    }

    private func probeMembers(
        of fault: ActiveFault,
        _ phase: ProbeResult.Phase
    ) async -> [ProbeResult] {
        await fault.action.members.probeEach { member in
            switch phase {
            case .before: return []
            case .during:
                await pollUntil(within: fault.patience, every: .milliseconds(5)) {
                    await self.clock(of: member)?.sightings.readers.isEmpty == false
                }
                return [await self.proof(for: member)]
            case .after: return await self.gaps(of: member)
            }
        }
    }

    /// A member may read its clock only later.
    package func review(_ fault: ActiveFault) async -> [ProbeResult] {
        await fault.action.members.probeEach { [await self.proof(for: $0)] }
    }

    private func proof(for member: String) async -> ProbeResult {
        let name = "clock \(member)"
        let count = max(1, self.reached[member] ?? 0)
        let seen =
            "is \(SpanText.print(abs(self.fault.jump))) \(self.fault.jump < 0 ? "behind" : "ahead")"
        guard await self.clock(of: member)?.sightings.readers.isEmpty == false else {
            return ProbeResult(
                phase: .during,
                name: name,
                preventedBy: "no process has read the wall clock"
            )
        }
        let processes = count == 1 ? "1 process" : "\(count) processes"
        return ProbeResult(
            phase: .during,
            name: name,
            passed: true,
            detail: "\(seen) in \(processes), and was read"
        )
    }

    /// A real jump would have reached these too, so the lab may have stalled or confused the member.
    private func gaps(of member: String) async -> [ProbeResult] {
        guard let seen = await self.clock(of: member)?.sightings else { return [] }
        let details =
            seen.gaps.sorted().map(\.clause)
            + (self.unreached[member] ?? []).sorted().map { "the program \($0) kept the true time" }
        return details.map {
            ProbeResult(
                phase: .after,
                name: "clock \(member)",
                passed: true,
                detail: $0,
                mark: .partialJump
            )
        }
    }
}

extension ClockGap {
    fileprivate var clause: String {
        switch self {
        case .deadlines(let call): "the deadlines of \(call) stayed on the true clock"
        case .runningWait: "a running wait kept its length, because ptrace could not interrupt it"
        case .manyWaits: "the lab performed the waits of too many threads"
        case .timerCancellation: "a timer with TFD_TIMER_CANCEL_ON_SET was not cancelled"
        case .adjtimex: "adjtimex returned the true time"
        case .socketTimes: "the timestamps of a socket stayed on the true clock"
        case .ioUring: "any deadlines and file times of io_uring stayed on the true clock"
        case .fileTimes: "a process in its own user namespace saw the true times of files"
        }
    }
}
