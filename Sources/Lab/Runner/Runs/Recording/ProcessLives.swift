package import LabEvents
package import Launchers
package import Supervision

/// Follows the processes of a run's members from start to exit, to find their crashes.
package struct ProcessLives {
    private struct Life {
        var start: MemberEvent?
        var wasReady = false
        /// The last signal or stop request, other than SIGKILL.
        var request: MemberEvent?
        var kill: MemberEvent?
        var exit: MemberEvent?
        /// Whether it was stopped with the whole cluster, after the run.
        var isInTeardown = false

        /// The facts of its exit, on the clock that starts at `origin`.
        func crash(at exit: MemberEvent, origin: Int64) -> MemberCrash {
            var crash = MemberCrash(member: exit.member)
            (crash.exitStatus, crash.signal) = (exit.exitStatus, exit.signal)
            crash.startedAt = self.start.map { $0.time - origin }
            crash.wasReady = self.wasReady
            if exit.isWatchdogTimeout ?? false {
                crash.sent = .init(signal: 6, time: exit.time - origin)
            } else if exit.sender != nil, let signal = crash.endingSignal {
                crash.sent = .init(signal: signal, time: exit.time - origin)
            } else if let request = self.request {
                crash.sent = .init(signal: request.signal ?? 15, time: request.time - origin)
            }
            return crash
        }
    }

    private var lives: [String: [Life]] = [:]

    package init() {}

    package mutating func take(_ event: MemberEvent) {
        guard event.kind != .started else {
            return self.lives[event.member, default: []].append(Life(start: event))
        }
        var life = self.lives[event.member]?.popLast() ?? Life(wasReady: true)
        switch event.kind {
        case _ where life.exit != nil: break
        case .ready: life.wasReady = true
        case .killed where event.signal == 9: life.kill = event
        case .killed, .stopping: life.request = event
        case .exited: life.exit = event
        default: break
        }
        self.lives[event.member, default: []].append(life)
    }

    /// Takes an event of the cluster's shutdown after the run.
    ///
    /// Members then lose each other, so only a panic or a signal after the request to stop is a crash.
    package mutating func take(inTeardown event: MemberEvent) {
        guard let life = self.lives[event.member]?.last, life.exit == nil,
            event.kind == .stopping || event.kind == .exited && life.isInTeardown
        else { return }
        self.take(event)
        let last = self.lives[event.member, default: []].count - 1
        self.lives[event.member]?[last].isInTeardown = true
    }

    /// Who ended a member's last process or told it to stop; nil if it ended by itself.
    package func senderOfExit(of member: String) -> MemberStateEvent.Sender? {
        guard let life = self.lives[member]?.last, let exit = life.exit else { return nil }
        let crash = life.crash(at: exit, origin: 0)
        let isAsked =
            crash.sent.map { $0.signal == crash.endingSignal || $0.asksToStop(at: exit.time) }
            ?? false
        // A stop ends with SIGKILL if it takes too long.
        let isStopped = isAsked || life.request?.kind == .stopping
        if let event = life.kill ?? (isStopped ? life.request : nil) {
            return event.isExternal ?? false ? .outside : event.sender ?? .lab
        }
        return exit.sender ?? (crash.endingSignal == 9 ? .outside : nil)
    }

    /// Every crash of a member, on the clock that starts at `origin`.
    ///
    /// They include the panics of processes that were killed meanwhile. The time is nil if the run did not see the exit.
    package func crashes(
        of member: String,
        log: MemberOutput,
        origin: Int64
    ) -> [(time: Int64?, crash: MemberCrash)] {
        let lives = self.lives[member] ?? []
        // A journal has no offsets, and a rotation makes them wrong.
        let hasOffsets =
            !log.isRotated && lives.dropFirst().allSatisfy { $0.start?.logOffset != nil }
        var crashes: [(time: Int64?, crash: MemberCrash)] = []
        var rest = hasOffsets ? log.lines(from: 0, to: 0) : log.lines()
        if hasOffsets, lives.last?.exit == nil {
            rest = log.lines(from: lives.last?.start?.logOffset ?? 0)
        }
        for (index, life) in lives.enumerated() {
            guard let exit = life.exit, exit.exitStatus != 0 else { continue }
            var crash = life.crash(at: exit, origin: origin)
            if hasOffsets {
                let end = lives.dropFirst(index + 1).first?.start?.logOffset ?? .max
                log.lines(from: life.start?.logOffset ?? 0, to: end).describe(&crash)
            } else if crash.failedStatus != nil {
                rest.describeNext(&crash, isLast: index == lives.count - 1)
            }
            let isFatal = crash.isPanic || crash.failedStatus != nil && crash.endingSignal != nil
            if isFatal || !life.isInTeardown && (crash.failedStatus != nil || crash.endsWithTrace) {
                crashes.append((exit.time - origin, crash))
            }
        }
        var last = MemberCrash(member: member)
        if hasOffsets { rest.describe(&last) } else { rest.describeNext(&last, isLast: true) }
        return last.isPanic ? crashes + [(nil, last)] : crashes
    }
}
