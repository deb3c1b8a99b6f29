package import LabEvents
package import Launchers
package import Supervision

/// Follows the processes of a run's members from start to exit, to find their crashes.
package struct ProcessLives {
    private struct Life {
        var start: MemberEvent?
        var wasReady = false
        /// The lab's last signal or stop request, other than SIGKILL.
        var request: MemberEvent?
        var exit: MemberEvent?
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
        case .killed where event.signal != 9, .stopping: life.request = event
        case .exited: life.exit = event
        default: break
        }
        self.lives[event.member, default: []].append(life)
    }

    /// Every error status, fatal signal and panic of a member, on the clock that starts at `origin`.
    ///
    /// The time is nil for a panic whose exit the run did not see.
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
        var rest = log
        for (index, life) in lives.enumerated() {
            guard let exit = life.exit else { continue }
            var crash = MemberCrash(member: member)
            (crash.exitStatus, crash.signal) = (exit.exitStatus, exit.signal)
            crash.startedAt = life.start.map { $0.time - origin }
            crash.wasReady = life.wasReady
            if exit.isWatchdogTimeout == true {
                crash.sent = .init(signal: 6, time: exit.time - origin)
            } else if let request = life.request {
                crash.sent = .init(signal: request.signal ?? 15, time: request.time - origin)
            }
            if hasOffsets {
                let end = lives.dropFirst(index + 1).first?.start?.logOffset ?? .max
                log.part(from: life.start?.logOffset ?? 0, to: end).describe(&crash)
                rest = log.part(from: end)
            } else if crash.hasFailed {
                rest = rest.describe(&crash, hasSeveralProcesses: true)
            }
            if crash.hasFailed || crash.isPanic { crashes.append((exit.time - origin, crash)) }
        }
        var last = MemberCrash(member: member)
        rest.describe(&last)
        return last.isPanic ? crashes + [(nil, last)] : crashes
    }
}
