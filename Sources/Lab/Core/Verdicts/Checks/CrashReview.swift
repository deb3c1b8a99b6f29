import Checkers
import Faults
import Histories
import LabEvents
import Timelines

/// Decides for each crash of a run whether it is a violation, and names the others.
///
/// An excuse covers one member, one interval and the kinds of exit that its cause can have.
struct CrashReview {
    /// How long after a disk fault's heal or a hand-over a member may still exit because of it, in nanoseconds.
    private static let exitGrace: Int64 = 2_000_000_000
    /// How long a process may take to end after a signal, in nanoseconds.
    private static let signalGrace: Int64 = 30_000_000_000

    /// The signals that end neither store: SIGPIPE, SIGCHLD to SIGURG, and SIGWINCH.
    private static let harmlessSignals: Set<Int32> = [13, 17, 18, 19, 20, 21, 22, 23, 28]

    /// A line of a JSON log can hold a whole stack trace.
    private static let quoteMax = 200

    private(set) var outcome = CheckOutcome()
    /// The panics and fatal signals that are no violation.
    private(set) var remarks: [String] = []
    /// The log lines that the remarks quote, by member.
    private var quotes: [String: Set<Substring>] = [:]

    init(of course: RunCourse) {
        let history = course.history
        // A run can end in its setup. Other histories have no phases.
        let hasSetup = course.timeline.start(of: .setup) != nil
        let load = course.timeline.start(of: .load) ?? (hasSetup ? .max : .min)
        let crashes = history.events(of: MemberCrash.self)
        let fencing = SelfFencing(in: history, faults: course.faults)
        for (time, crash) in crashes {
            if let excuse = time < load
                ? "the load had not begun"
                : Self.excuse(crash, at: time, course.faults, history)
                    ?? Self.lostDependency(crash, at: time, course)
                    ?? Self.handOver(crash, at: time, course)
            {
                self.name(crash, at: course.clock.moment(time), excuse: excuse)
            } else if let error = crash.machineError {
                self.outcome.doubt(.environment, "\(crash.member) exited with \"\(error)\".")
                self.name(
                    crash,
                    at: course.clock.moment(time),
                    excuse: "the cause is in the machine"
                )
            } else if let explanation = fencing.explanation(
                forExitOf: crash.member,
                signal: crash.signal,
                isPanic: crash.isPanic,
                startedAt: crash.startedAt,
                at: time
            ) {
                self.note(explanation, of: crash, at: course.clock.moment(time))
            } else {
                self.outcome.violations.append(Self.finding(crash, at: time, course.faults))
            }
        }
        // Older and interrupted runs have no crash events.
        let judged = Set(crashes.map(\.time) + history.events(of: Violation.self).map(\.time))
        for (time, event) in history.events(of: MemberStateEvent.self)
        where event.state == .exited && !judged.contains(time) {
            var crash = MemberCrash(member: event.member)
            crash.signal = event.signal
            self.name(
                crash,
                at: course.clock.moment(time),
                excuse: "the history lacks its circumstances"
            )
        }
        self.requireRecovery(of: fencing.members, in: course)
    }

    private mutating func note(
        _ explanation: SelfFencing.Explanation,
        of crash: MemberCrash,
        at moment: String
    ) {
        switch explanation {
        case .cutOff: self.name(crash, at: moment, excuse: "it was cut off")
        case .possiblyCutOff:
            self.outcome.doubt(
                .possibleSelfFencing,
                "\(crash.member) exited at \(moment), when losses or delays may have cut it off; see logs/\(crash.member).log."
            )
            self.name(crash, at: moment, excuse: "it may have been cut off")
        }
    }

    /// Doubts a run in which one of these members stays down or keeps exiting.
    ///
    /// No final read need go through them, so no other check would notice.
    private mutating func requireRecovery(of members: [String], in course: RunCourse) {
        let doubts = course.history.events(of: Undecided.self)
        guard let load = course.timeline.start(of: .load),
            let end = course.timeline.start(of: .final),
            !doubts.contains(where: { $0.event.reason == .noRecovery })
        else { return }
        let subjects = course.timeline.voters(at: end)
        let crashed = course.history.events(of: MemberCrash.self).map(\.event.member)
        let lastHeal = course.faults.compactMap(\.end).max() ?? load
        let changes = course.history.events(of: MemberStateEvent.self).filter { $0.time < end }
        for member in members where !course.faults.haveDamaged(member, at: end) {
            let state = changes.last { $0.event.member == member }?.event.state
            let exits = course.exits.filter { $0.process == member && $0.selfFencing == nil }
            // A service beside the one under test may be a job that finishes.
            let mayFinish = !subjects.contains(member) && !crashed.contains(member)
            if state == .failed || state == .exited, !mayFinish {
                self.outcome.doubt(
                    .noRecovery,
                    "\(member) exited and stayed down; see logs/\(member).log."
                )
            } else if exits.count(where: { lastHeal < $0.time && $0.time < end }) > 1 {
                self.outcome.doubt(
                    .noRecovery,
                    "\(member) kept exiting without a fault; see logs/\(member).log."
                )
            }
        }
    }

    private mutating func name(_ crash: MemberCrash, at moment: String, excuse: String) {
        guard let verb = crash.isPanic ? "panicked" : crash.fatalSignal.map({ "died of \($0)" })
        else { return }
        // A member in a crash loop says the same each time.
        if let line = crash.firstLine {
            let quote = self.quotes[crash.member, default: []].insert(line.prefix(Self.quoteMax))
            guard quote.inserted else { return }
        }
        let time = crash.hasExit ? " at \(moment)" : ""
        self.remarks.append(
            "\(crash.member) \(verb)\(time). This is not counted as a violation, because \(excuse)."
                + (crash.firstLine.map { " Its log says: \($0.prefix(Self.quoteMax))" } ?? "")
        )
    }

    private static func finding(
        _ crash: MemberCrash,
        at time: Int64,
        _ faults: [FaultRecord]
    ) -> Violation {
        let own = faults.filter { $0.hit.contains(crash.member) && $0.requestedStart <= time }
        let active = own.filter { time <= $0.window(until: .max).upperBound }.map {
            "\"\($0.fault)\""
        }
        let cause =
            if own.last?.fault.has(.cutsPower) == true {
                " after a power loss, which a store must survive"
            } else if active.isEmpty {
                " while no fault was active on it"
            } else {
                " during \(active.joined(separator: " and "))"
            }
        let exit = crash.signal.map { "signal \($0)" } ?? "exit status \(crash.exitStatus ?? 0)"
        var violation = Violation(
            .memberCrash,
            sentence: "\(crash.member) crashed with \(crash.hasFailed ? exit : "a panic")\(cause).",
            detail: crash.log.isEmpty
                ? "" : (["Its log says:"] + crash.log).joined(separator: "\n    ")
        )
        (violation.member, violation.time) = (crash.member, time)
        violation.feature = .crash(exit: crash.hasFailed ? exit : "no message", log: crash.log)
        return violation
    }

    /// Completes the sentence "This is no violation, because"; nil if nothing excuses the crash.
    private static func excuse(
        _ crash: MemberCrash,
        at time: Int64,
        _ faults: [FaultRecord],
        _ history: History
    ) -> String? {
        if !crash.hasExit {
            return "the run saw no exit that belongs to it"
        }
        if let sent = crash.sent, sent.time >= time - Self.signalGrace,
            !Self.harmlessSignals.contains(sent.signal),
            crash.fatalSignal == nil || crash.signal == sent.signal
        {
            return "it was ending after signal \(sent.signal)"
        }
        if faults.haveDamaged(crash.member, at: time) { return "the lab had damaged its files" }
        let cause = faults.first {
            Self.explains($0, crash, at: time, history)
                || !history.hasEtcdAPI
                    && Self.mayBeRefusal(crash, at: time, in: $0, faults, history)
        }
        return cause.map { "\"\($0.rowTitle)\" explains it" }
    }

    /// Whether a process, even one that seemed ready, may have refused its disk or its place in the cluster.
    ///
    /// If the member never starts, the operation fails and says so.
    private static func mayBeRefusal(
        _ crash: MemberCrash,
        at time: Int64,
        in operation: FaultRecord,
        _ faults: [FaultRecord],
        _ history: History
    ) -> Bool {
        let end = operation.end ?? time
        guard operation.isOperation, operation.resolved.contains(crash.member),
            operation.requestedStart <= time, time <= end
        else { return false }
        // A replacement deletes the damaged files only after the removal.
        if faults.haveDamaged(crash.member, at: operation.requestedStart - 1) { return true }
        guard let start = crash.startedAt, start >= operation.requestedStart else { return false }
        if operation.fault.kind.damagesDisk {
            return start >= history.firstStart(of: crash.member, by: operation) ?? .max
        }
        let isOrderly = !crash.isPanic && crash.fatalSignal == nil
        return operation.fault.has(.rejoins) && isOrderly
    }

    /// Some systems restart their old leader as a replica, but none may panic to that end.
    private static func handOver(
        _ crash: MemberCrash,
        at time: Int64,
        _ course: RunCourse
    ) -> String? {
        guard course.history.subject.allowsSelfFencing, !crash.isPanic, !crash.isRuntimeError,
            crash.fatalSignal == nil
        else { return nil }
        let isDeposed = course.faults.contains { fault in
            let end = (fault.end ?? time) + Self.exitGrace
            guard fault.isLeaderTransfer, fault.requestedStart <= time, time <= end else {
                return false
            }
            // The lab repeats the command until its target leads, which deposes the leaders in between.
            let successors = course.timeline.leaders.filter {
                fault.window(until: time).contains($0.time.lowerBound) && $0.time.lowerBound <= time
                    && !fault.resolved.contains($0.member)
            }
            let leader = course.timeline.lastLeader(upTo: fault.requestedStart)?.member
            return leader == crash.member || successors.contains { $0.member == crash.member }
        }
        return isDeposed ? "it handed over the leadership" : nil
    }

    /// A store may give up without a dependency, but may not panic.
    private static func lostDependency(
        _ crash: MemberCrash,
        at time: Int64,
        _ course: RunCourse
    ) -> String? {
        let isLost = course.faults.contains {
            $0.touches(course.history.dependencies) && $0.requestedStart <= time
                && time - Self.exitGrace <= $0.end ?? time
        }
        return isLost && !crash.isPanic && crash.fatalSignal == nil
            ? "a dependency had a fault" : nil
    }

    private static func explains(
        _ fault: FaultRecord,
        _ crash: MemberCrash,
        at time: Int64,
        _ history: History
    ) -> Bool {
        guard fault.resolved.contains(crash.member), !fault.spared.contains(crash.member),
            fault.requestedStart <= time
        else { return false }
        let (start, end) = (crash.startedAt ?? .min, fault.end ?? time)
        if fault.isOperation {
            if fault.fault.has(.forgetsEntries) {
                guard let starts = Self.startsOnCopy(of: crash.member, fault, history),
                    start >= starts.lowerBound
                else { return false }
                // Raft's assertions fail in a member that has forgotten entries.
                if time <= end, starts.contains(start) { return crash.signal != 11 }
            }
            guard time <= end, crash.fatalSignal == nil else { return false }
            // A removed member stops by itself, and etcd panics if it gets a request meanwhile.
            if fault.fault.has(.removesMember), start < fault.requestedStart {
                return history.hasEtcdAPI || !crash.isRuntimeError
            }
            // A member may refuse to join. If it never starts, the operation fails and says so.
            return fault.fault.has(.restartsMembers)
                && !crash.wasReady && (!crash.isPanic || fault.outcome != .effective)
        }
        // The lab failed to revert the unsynced changes, and may have corrupted the files.
        if fault.fault.has(.cutsPower) { return fault.isStuck }
        // A process that was started after the heal has seen no error.
        let sawError = fault.fault.has(.failsDisk) && start < fault.requestedEnd ?? .max
        let isBug = crash.signal == 11 || crash.isRuntimeError && !history.hasEtcdAPI
        return sawError && time <= end + Self.exitGrace && !isBug
    }

    /// The interval of a member's starts on an old disk, which the roster event of its replacement ends.
    ///
    /// Older histories can lack that event; then only the first start counts.
    private static func startsOnCopy(
        of member: String,
        _ fault: FaultRecord,
        _ history: History
    ) -> ClosedRange<Int64>? {
        guard let first = history.firstStart(of: member, by: fault) else { return nil }
        let replacement = history.events(of: RosterEvent.self).first {
            $0.time > first && $0.time <= fault.end ?? .max
        }
        return first...(replacement?.time ?? first)
    }
}

extension MemberCrash {
    fileprivate var hasExit: Bool { self.exitStatus != nil || self.signal != nil }
}
