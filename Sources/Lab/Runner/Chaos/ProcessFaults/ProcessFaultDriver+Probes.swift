import Launchers
import Basics
import ClusterModel
import Faults
import LabPlatform
import Platform

extension ProcessFaultDriver {
    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        await fault.action.members.probeEach { [await self.look(at: $0, phase, fault)] }
    }

    /// A unit may restart a member after a kill that does not hold it down, or after its watchdog ends a pause.
    func recheck(_ fault: ActiveFault) async -> [String] {
        if case .signal = self.effect, !fault.holdsDown { return [] }
        let isPause = self.effect == .freeze
        let hasWatchdog = await self.units.mayHaveWatchdog
        // A clock fault resumes a paused process for a moment.
        let running = await fault.members(throughout: self.limits.silence) { [processes] member in
            guard let process = try? await self.units.invocation(of: member),
                process == processes[member] ? isPause : !isPause || !hasWatchdog,
                await self.units.condition(of: process) == .running
            else { return false }
            return await !self.injector.mayHaveRevived(member, during: fault)
        }
        guard !running.isEmpty else { return await self.interruptions(of: fault) }
        return running.map {
            "\($0) was \(isPause ? "resumed or restarted" : "started") outside the lab"
        }
    }

    /// Finds the services that are frozen again after they have run.
    ///
    /// Their responses cannot show that, because a client may follow the leader.
    private func interruptions(of fault: ActiveFault) async -> [String] {
        var evidence: [String] = []
        for member in fault.action.members {
            guard let threads = self.stoppedThreads[member], threads.haveRun,
                await !self.injector.mayHaveRevived(member, during: fault)
            else { continue }
            evidence.append("\(member) was resumed outside the lab for a part of the pause")
        }
        return evidence
    }

    func look(
        at member: String,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        switch phase {
        case .before:
            // A member may answer only when the activity that the fault is aimed at is over.
            if fault.origin == .condition,
                let process = try? await self.units.invocation(of: member)
            {
                self.processes[member] = process
                let detail = "\(process) is running"
                return ProbeResult(
                    phase: phase,
                    name: "process \(member)",
                    passed: true,
                    detail: detail
                )
            }
            let isStarting = await self.injector.recovery(of: member, besides: fault.id) != nil
            var result = await self.processWorks(member, phase, fault, within: self.limits.working)
            if !result.passed, isStarting {
                result = await self.processWorks(member, phase, fault, within: self.limits.starting)
            }
            self.processes[member] = try? await self.units.invocation(of: member)
            return result
        case .during: return await self.processIsHit(member, fault)
        case .after:
            return await self.processWorks(member, phase, fault, within: self.limits.starting)
        }
    }

    /// Whether a member runs and answers; another fault that hinders it is an excuse.
    private func processWorks(
        _ member: String,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault,
        within limit: Duration
    ) async -> ProbeResult {
        let name = "process \(member)"
        if let service = await self.injector.service(member) {
            return await self.isReady(service, phase, fault)
        }
        let deadline = ContinuousClock.now + limit
        var seen = "no process is running"
        var runs = false
        repeat {
            if let other = await self.injector.hindrance(of: member, besides: fault.id) {
                return ProbeResult(
                    phase: phase,
                    name: name,
                    preventedBy: "\(other.title) interferes"
                )
            }
            if await self.injector.member(member) == nil {
                return ProbeResult(phase: phase, name: name, preventedBy: "\(member) was removed")
            }
            if let process = try? await self.units.invocation(of: member) {
                let answer = await self.version(of: member, within: .seconds(1))
                seen = "\(process) \(answer.inWords)"
                runs = true
                if answer.answered {
                    return ProbeResult(phase: phase, name: name, passed: true, detail: seen)
                }
            }
            try? await Task.sleep(for: .milliseconds(20))
        } while ContinuousClock.now < deadline
        // A member that starts during a partition serves no clients until it reaches its peers.
        let reason = runs ? await self.separation(of: member, besides: fault.id) : nil
        if let reason { seen += ", \(reason)" }
        return ProbeResult(phase: phase, name: name, passed: reason != nil, detail: seen)
    }

    private func isReady(
        _ service: Service,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let name = service.name
        var result = ProbeResult(phase: phase, name: "process \(name)", passed: true)
        var state = MemberState.starting
        await pollUntil(within: service.readiness.timeout) {
            state = await self.injector.state(ofService: name) ?? .stopped
            return ![.starting, .waiting].contains(state)
        }
        if let other = await self.injector.hindrance(of: name, besides: fault.id) {
            return ProbeResult(
                phase: phase,
                name: result.name,
                preventedBy: "\(other.title) interferes"
            )
        }
        // A member of a system may not be ready until it reaches its peers.
        if state == .starting, await self.injector.member(name) != nil,
            let reason = await self.separation(of: name, besides: fault.id)
        {
            return ProbeResult(
                phase: phase,
                name: result.name,
                passed: true,
                detail: "\(name) is starting, \(reason)"
            )
        }
        // A program may finish as soon as it runs again.
        let mayHaveEnded = await self.injector.isInstance(name) && phase == .after
        result.passed = state == .running || mayHaveEnded && !state.hasProcess
        result.detail =
            "\(name) \(state == .starting ? "is not ready" : state.hasProcess ? "is \(state.rawValue)" : "has exited")"
        return result
    }

    private func processIsHit(
        _ member: String,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let name = "process \(member)"
        guard let process = self.processes[member] else {
            return ProbeResult(
                phase: .during,
                name: name,
                passed: false,
                detail: "no process was running"
            )
        }
        if self.effect == .freeze {
            return await self.processIsFrozen(member, process, fault.silence(self.limits))
        }
        let gone = await pollUntil(within: self.limits.dying, every: .milliseconds(2)) {
            await self.units.condition(of: process) == .ended
        }
        let detail = "\(process) is \(gone ? "gone" : "still running")"
        return ProbeResult(phase: .during, name: name, passed: gone, detail: detail)
    }

    private func processIsFrozen(
        _ member: String,
        _ process: UnitInvocation,
        _ silence: Duration
    ) async -> ProbeResult {
        let answer = await self.version(of: member, within: silence)
        // A thread stops only when it next gets a processor.
        await pollUntil(within: silence, every: .milliseconds(2)) {
            await self.units.condition(of: process) != .running
        }
        let condition = await self.units.condition(of: process)
        let isMember = await self.injector.service(member) == nil
        if !isMember { self.stoppedThreads[member] = StoppedThreads(of: process.localProcesses) }
        let state = condition == .frozen ? "frozen" : condition == .running ? "running" : "gone"
        return ProbeResult(
            phase: .during,
            name: "process \(member)",
            passed: condition == .frozen && !answer.answered,
            detail: "\(process) is \(state)" + (isMember ? " and \(answer.inWords)" : "")
        )
    }

    private func version(
        of member: String,
        within limit: Duration
    ) async -> VersionAnswer {
        guard await self.injector.service(member) == nil,
            let member = await self.injector.member(member)
        else { return VersionAnswer() }
        return await self.injector.fabric.ask(member, limit: limit)
    }

    /// The other cause that separates a running member from the leader, or from every possible leader;
    /// nil if there is none.
    func separation(of member: String, besides id: Int) async -> String? {
        let leader = await self.injector.observation.confirmedLeader()
        let members = await self.injector.members.map(\.name)
        let cluster = await self.injector.reachability(of: members, besides: id)
        let isHeard = leader.map { cluster.hear(member, $0) } ?? !cluster.isCutOff(member)
        guard !isHeard else { return nil }
        let (now, healthy) = (MonotonicClock.now(), Reachability(members: members))
        let titles = await self.injector.active.filter { other in
            other.id != id && !other.isUndone
                && Reachability(members: members, under: [other.record], at: now) != healthy
        }
        .map(\.title).joined(separator: " and ")
        return titles.isEmpty ? "while too few members are running" : "cut off by \(titles)"
    }
}
