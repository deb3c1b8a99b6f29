import Checkers
import ClusterModel
import Faults
import Histories
import LabEvents
import Timelines

/// Holds each crash of a run to its member's declaration of exits; see `docs/lab/rules.md#exits`.
struct CrashReview {
    private struct UndeclaredExit: Hashable {
        let member: String
        let status: Int32
        let situation: ExitSituation
    }

    /// A line of a JSON log can hold a whole stack trace.
    private static let quoteMax = 200
    /// The times, relative to an exit and in nanoseconds, of the interrupted calls that may have caused it.
    ///
    /// The lab notices an interruption only at the member's next call.
    private static let interruptionOffsets: ClosedRange<Int64> = -1_000_000_000...200_000_000

    private(set) var outcome = CheckOutcome()
    /// The crashes that are no violation, and the declarations that would excuse the others.
    private(set) var remarks: [String] = []
    /// The subjects of the remarks, because a member in a crash loop says the same each time.
    private var named: Set<String> = []
    /// The same for the doubts about undeclared exits.
    private var doubted: Set<UndeclaredExit> = []
    private var advice = ExitAdvice()

    private let analysis: RunAnalysis
    private let services: MemberServices
    private let cutOff: CutOff
    private let interruptions: [String: [(time: Int64, event: InterruptedCallEvent)]]

    init(of analysis: RunAnalysis) {
        self.analysis = analysis
        self.services = MemberServices(in: analysis.history)
        self.cutOff = CutOff(in: analysis.history, faults: analysis.faults)
        self.interruptions = Dictionary(
            grouping: analysis.history.events(of: InterruptedCallEvent.self),
            by: \.event.member
        )
        // A run can end in its setup. Other histories have no phases.
        let hasSetup = analysis.timeline.start(of: .setup) != nil
        let load = analysis.timeline.start(of: .load) ?? (hasSetup ? .max : .min)
        let crashes = analysis.history.events(of: MemberCrash.self)
        for (time, crash) in crashes {
            let hasExit = crash.signal != nil || crash.exitStatus ?? 0 != 0
            if time < load {
                self.name(crash, at: time, because: "the load had not begun")
            } else if let status = crash.failedStatus {
                self.judge(crash, status: status, at: time)
            } else if crash.isPanic, hasExit {
                // A signal that was sent has hidden the panic's own status.
                self.judge(crash, status: CrashReport.goStatus, at: time)
            } else if crash.isPanic, crash.exitStatus != 0 {
                self.name(crash, at: time, because: "the run saw no exit that belongs to it")
            } else if crash.endsWithTrace {
                self.name(crash, at: time, because: "it may have caught that error and gone on")
            }
        }
        for (time, crash) in analysis.history.exitsWithoutCrashEvent where time > 0 {
            if time < load {
                self.name(crash, at: time, because: "the load had not begun")
            } else if let status = crash.failedStatus {
                self.judge(crash, status: status, at: time, hasCrashEvent: false)
            }
        }
        self.remarks += self.advice.remarks
        self.outcome.append(CheckOutcome(undecided: analysis.membersLeftDown(self.services)))
    }

    private mutating func judge(
        _ crash: MemberCrash,
        status: Int32,
        at time: Int64,
        hasCrashEvent: Bool = true
    ) {
        let member = crash.member
        let service = self.services.service(of: member)
        guard let declaration = self.analysis.history.exitDeclaration(ofService: service) else {
            let sentence =
                "\(member) exited, and this tern cannot read the declaration of its exits."
            return self.outcome.doubt(.incompleteHistory, sentence)
        }
        func allows(_ situation: ExitSituation) -> Bool {
            declaration.allows(status: status, isPanic: crash.isPanic, when: situation)
        }
        let toDeclare =
            self.analysis.history.declaresExits(ofService: service)
            ? [] : ExitDeclaration.situationsToDeclare
        func advise(_ situation: ExitSituation) {
            let excused = declaration.removing(toDeclare)
            self.advice.add(
                crash,
                status: status,
                when: situation,
                service: service,
                excused: excused
            )
        }
        let seen = ExitCircumstances(of: crash, at: time, in: self.analysis, self.cutOff)
        if let situation = seen.situations.last(where: { allows($0) && !toDeclare.contains($0) }) {
            // `RunAnalysis.exits` lacks the exits after a signal.
            self.name(crash, at: time, because: situation.clause, always: situation == .stopped)
        } else if self.followsInterruption(crash, at: time) {
            self.outcome.doubt(
                .environment,
                "\(member) ended with \(crash.exitText) just after a signal had interrupted a system call that the lab intercepts; see logs/\(member).log."
            )
            self.name(crash, at: time, because: "the lab may have caused it")
        } else if let error = crash.machineError, !ExitDeclaration.signalStatuses.contains(status),
            !seen.situations.contains(.diskError)
        {
            self.outcome.doubt(.environment, "\(member) exited with \"\(error)\".")
            self.name(crash, at: time, because: "the cause is in the machine")
        } else if let situation = seen.situations.last(where: allows) {
            self.doubtUndeclared(crash, status: status, when: situation, at: time)
            advise(situation)
        } else if seen.possible.contains(where: allows) {
            self.outcome.doubt(
                .possibleSelfFencing,
                "\(member) exited at \(self.analysis.clock.moment(time)), when losses or delays may have cut it off; see logs/\(member).log."
            )
            self.name(crash, at: time, because: "it may have been cut off")
        } else if let step = self.misleadingStep(of: member, before: time, seen) {
            self.outcome.doubt(
                .environment,
                "\(member) ended with \(crash.exitText) after \"\(step.fault)\", which differed from a real one."
            )
            self.name(crash, at: time, because: "the lab may have caused it")
        } else if !hasCrashEvent {
            self.outcome.doubt(
                .incompleteHistory,
                "\(member) ended with \(crash.exitText) at \(self.analysis.clock.moment(time)), and the history lacks the circumstances."
            )
            self.name(crash, at: time, because: "the history lacks its circumstances")
        } else {
            self.outcome.violations.append(self.finding(crash, at: time))
            if let situation = seen.situations.last, self.services.canDeclareExits(of: member) {
                advise(situation)
            }
        }
    }

    private mutating func doubtUndeclared(
        _ crash: MemberCrash,
        status: Int32,
        when situation: ExitSituation,
        at time: Int64
    ) {
        let exit = UndeclaredExit(member: crash.member, status: status, situation: situation)
        guard self.doubted.insert(exit).inserted else { return }
        let event =
            situation == .deposed ? "handing over the leadership" : "losing contact with others"
        let words = (crash.firstLine ?? crash.log.last)?.prefix(Self.quoteMax)
        let quote = words.map { " (\"\($0)\")" } ?? ""
        self.outcome.doubt(
            .undeclaredExit,
            "\(crash.member) ended with \(crash.exitText) at \(self.analysis.clock.moment(time)) after \(event)\(quote). It may have crashed, because no such exit is declared; see logs/\(crash.member).log."
        )
    }

    /// For example, a timer that stayed on the true clock can fire at once, as no real jump would make it.
    ///
    /// An unusual error of a disk counts only for as long as any other would.
    private func misleadingStep(
        of member: String,
        before time: Int64,
        _ seen: ExitCircumstances
    ) -> FaultRecord? {
        self.analysis.faults.first {
            $0.mayHaveMisled(member) && $0.requestedStart <= time
                && ($0.fault.has(.shiftsClocks) || seen.situations.contains(.diskError))
        }
    }

    /// An intercepted call can fail with EINTR, even one that the kernel never interrupts.
    ///
    /// Most interrupted calls are simply repeated, so the member must also have named that error.
    private func followsInterruption(_ crash: MemberCrash, at time: Int64) -> Bool {
        let wasInterrupted = self.interruptions[crash.member, default: []].contains {
            $0.time >= crash.startedAt ?? .min && Self.interruptionOffsets.contains($0.time - time)
        }
        // A member that dies of the lab's own signal may make no further call by which to notice that.
        let wasSignalled =
            crash.sent.map { Self.interruptionOffsets.contains($0.time - time) } == true
            && self.interceptsCalls
        return (wasInterrupted || wasSignalled)
            && crash.log.contains {
                $0.contains("EINTR") || $0.lowercased().contains("interrupted system call")
            }
    }

    private var interceptsCalls: Bool {
        let needs = self.analysis.faults.flatMap(\.fault.requirements)
        return !self.analysis.history.hasEtcdAPI
            && [Capability.fileCalls, .syncCalls, .clocks].contains(where: needs.contains)
    }

    /// Adds a remark on a panic or a signal that is no violation, and with `always` on an error status too.
    private mutating func name(
        _ crash: MemberCrash,
        at time: Int64,
        because reason: String,
        always: Bool = false
    ) {
        let verb: String
        if crash.isPanic {
            verb = "panicked"
        } else if crash.endsWithTrace {
            verb = "had logged a stack trace last when it was ended"
        } else if let signal = crash.endingSignal, crash.failedStatus != nil {
            verb = "died of \(CrashReport.signalNames[signal] ?? "signal \(signal)")"
        } else if always, let status = crash.failedStatus {
            verb = "exited with status \(status)"
        } else {
            return
        }
        let quote = crash.firstLine.map { " Its log says: \($0.prefix(Self.quoteMax))" } ?? ""
        guard self.named.insert(crash.member + verb + quote).inserted else { return }
        let hasExit = crash.exitStatus != nil || crash.signal != nil
        let moment = hasExit ? " at \(self.analysis.clock.moment(time))" : ""
        self.remarks.append(
            "\(crash.member) \(verb)\(moment). This is not counted as a violation, because \(reason).\(quote)"
        )
    }

    private func finding(_ crash: MemberCrash, at time: Int64) -> Violation {
        let steps = CrashSteps(of: crash, at: time, among: self.analysis.faults)
        let exit = crash.exitText
        var violation = Violation(
            .memberCrash,
            sentence: "\(crash.member) crashed with \(exit) \(steps.clause).",
            detail: crash.log.isEmpty
                ? "" : (["Its log says:"] + crash.log).joined(separator: "\n    ")
        )
        (violation.member, violation.time) = (crash.member, time)
        violation.since = steps.since
        violation.feature = .crash(exit: exit, log: crash.log)
        return violation
    }
}

extension MemberCrash {
    fileprivate var exitText: String {
        guard let status = self.failedStatus else { return "a panic" }
        return self.endingSignal.map { "signal \($0)" } ?? "exit status \(status)"
    }
}

extension ExitSituation {
    /// Completes the sentence "This is not counted as a violation, because".
    fileprivate var clause: String {
        switch self {
        case .stopped: "it had been told to stop"
        case .lostService: "it had lost another service"
        case .cutOff: "it was cut off"
        case .removed: "it was leaving or joining the cluster"
        case .deposed: "it handed over the leadership"
        case .diskError: "its disk had returned an error"
        case .damagedFiles: "the lab had damaged its files"
        }
    }
}
