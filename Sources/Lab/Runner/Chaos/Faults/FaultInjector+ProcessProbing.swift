import Basics
import Faults
import Platform

/// Whether faults of processes bite and heal.
extension FaultInjector {
    func look(
        at member: String,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        switch phase {
        case .before:
            let isStarting = self.recovery(of: member, besides: fault.id) != nil
            var result = await self.processWorks(member, phase, fault, within: self.limits.working)
            if !result.passed, isStarting {
                result = await self.processWorks(member, phase, fault, within: self.limits.starting)
            }
            if let pid = try? await self.processes.pid(of: member) {
                self.update(fault.id) { $0.processes[member] = ProcessIdentity(pid: pid) }
            }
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
        let deadline = ContinuousClock.now + limit
        var seen = "no process is running"
        var runs = false
        repeat {
            if let other = self.hindrance(of: member, besides: fault.id) {
                let detail = ProbeResult.notAsked + "\(other.title) interferes"
                return ProbeResult(phase: phase, name: name, passed: true, detail: detail)
            }
            if let pid = try? await self.processes.pid(of: member) {
                let answer = await self.version(of: member, within: .seconds(1))
                seen = "process \(pid) \(answer.inWords)"
                runs = true
                if answer.answered {
                    return ProbeResult(phase: phase, name: name, passed: true, detail: seen)
                }
            }
            try? await Task.sleep(for: .milliseconds(20))
        } while ContinuousClock.now < deadline
        // One that was started while it is cut off serves nobody before it has heard from the others.
        let reason = runs ? await self.separation(of: member, besides: fault.id) : nil
        if let reason { seen += ", \(reason)" }
        return ProbeResult(phase: phase, name: name, passed: reason != nil, detail: seen)
    }

    private nonisolated func processIsHit(
        _ member: String,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let name = "process \(member)"
        guard let identity = fault.processes[member] else {
            return ProbeResult(
                phase: .during,
                name: name,
                passed: false,
                detail: "no process was running"
            )
        }
        if fault.effect == .freeze {
            return await self.processIsFrozen(member, identity, fault.silence(self.limits))
        }
        let deadline = ContinuousClock.now + self.limits.dying
        while identity.isAlive && ContinuousClock.now < deadline {
            try? await Task.sleep(for: .milliseconds(2))
        }
        let gone = !identity.isAlive
        let detail = "process \(identity.pid) is \(gone ? "gone" : "still running")"
        return ProbeResult(phase: .during, name: name, passed: gone, detail: detail)
    }

    private nonisolated func processIsFrozen(
        _ member: String,
        _ identity: ProcessIdentity,
        _ silence: Duration
    ) async -> ProbeResult {
        let answer = await self.version(of: member, within: silence)
        let state = ProcessTable.state(of: identity.pid)
        let stopped =
            state?.startTicks == identity.startTicks && ProcessTable.isFrozen(identity.pid)
        let letter = state.map { "in state \($0.state)" } ?? "gone"
        return ProbeResult(
            phase: .during,
            name: "process \(member)",
            passed: stopped && !answer.answered,
            detail: "process \(identity.pid) is \(letter) and \(answer.inWords)"
        )
    }

    private nonisolated func version(
        of member: String,
        within limit: Duration
    ) async -> VersionAnswer {
        guard let member = await self.member(member) else { return VersionAnswer() }
        return await self.fabric.ask(member, limit: limit)
    }

    /// What else keeps a member that runs from whoever leads, or from everybody who could; nil when
    /// nothing does.
    private func separation(of member: String, besides id: Int) async -> String? {
        let leader = await self.observation.confirmedLeader()
        let others = self.active.filter { $0.id != id && !$0.isUndone }
        var cluster = Reachability(
            members: self.members.map(\.name),
            under: others.map(\.record),
            at: MonotonicClock.now()
        )
        for name in cluster.members {
            let pid = try? await self.processes.pid(of: name)
            if pid == nil { cluster.down.insert(name) }
        }
        let isHeard = leader.map { cluster.hear(member, $0) } ?? !cluster.isCutOff(member)
        guard !isHeard else { return nil }
        let titles = others.filter(\.silences).map(\.title).joined(separator: " and ")
        return titles.isEmpty ? "while too few members are running" : "cut off by \(titles)"
    }

    /// Another fault that keeps a member from answering.
    func hindrance(of member: String, besides id: Int) -> ActiveFault? {
        self.active.first { fault in
            fault.id != id && !fault.isUndone && fault.holds(member)
        }
    }

    /// Another fault that was undone, and after which a member has not answered yet.
    func recovery(of member: String, besides id: Int) -> ActiveFault? {
        self.active.first { $0.id != id && $0.isUndone && $0.struck.contains(member) }
    }
}

extension VersionAnswer {
    /// `answered in 0.4 ms`, `refused` or `was silent for 300 ms`.
    var inWords: String {
        if self.answered { return "answered in \(self.elapsed.milliseconds) ms" }
        return self.refused ? "refused" : "did not answer within \(self.elapsed.milliseconds) ms"
    }
}

extension Duration {
    /// Milliseconds with one decimal, for people.
    var milliseconds: String {
        let tenths = Int((self / .milliseconds(1) * 10).rounded())
        return "\(tenths / 10).\(tenths % 10)"
    }
}
