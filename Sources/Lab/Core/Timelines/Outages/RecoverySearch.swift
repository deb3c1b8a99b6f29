import Faults
import Histories
import LabEvents

/// Finds the recovery of each step.
struct RecoverySearch {
    /// One of the things that a recovery waits for.
    private struct Return {
        /// It is known not to have happened before this time.
        var earliest: Int64
        /// Nil if it was not seen.
        var seen: Int64?
    }

    /// The requests that can show the recovery of one member, each in order of their calls.
    private struct Requests {
        var answered: [Range<Int64>] = []
        var failedCalls: [Int64] = []
        /// The times at which the member stopped running, ascending.
        var stops: [Int64] = []

        /// The time of a stop that may have ended a recovery which no request saw.
        func unseenStop(after healed: Int64) -> Int64? {
            guard let stop = self.stops[self.stops.countInFront { $0 <= healed }...].first else {
                return nil
            }
            let failure = self.failedCalls[..<self.failedCalls.countInFront { $0 < stop }].last
            return stop - RequestPauses.pauseAtOnsetMax > max(healed, failure ?? .min) ? stop : nil
        }
    }

    private let steps: StepTimes
    private let timeline: ClusterTimeline
    private let states: ClusterStates
    private let writes: Acknowledgements
    private let circumstances: Circumstances
    private let setup: RecordedSetup
    private let isLoadOnAPI: Bool
    private let hasEtcdAPI: Bool
    private let removals: [EndpointRemoval]
    /// See `History.delayedResponses`.
    private let delayedResponses: Set<Int64>
    /// The times at which a unit gave up on its member, ascending.
    private let startLimits: [StartLimit]
    private var requests: [String: Requests] = [:]

    init(
        _ steps: StepTimes,
        _ timeline: ClusterTimeline,
        _ states: ClusterStates,
        _ load: LoadRequests,
        writes: Acknowledgements,
        _ circumstances: Circumstances
    ) {
        let history = load.history
        let setup = RecordedSetup(of: history)
        self.steps = steps
        self.timeline = timeline
        self.states = states
        self.writes = writes
        self.circumstances = circumstances
        self.setup = setup
        self.hasEtcdAPI = history.hasEtcdAPI
        self.isLoadOnAPI = load.goes(toAnyOf: setup.apiRoutes)
        self.removals = EndpointRemoval.all(in: history)
        self.delayedResponses = history.delayedResponses
        self.startLimits = StartLimit.all(in: history, timeline, faults: steps.faults).filter {
            !$0.isPlanned
        }
        guard !steps.faults.isEmpty else { return }
        // The reads of a system may be local, and its replicas may refuse clients by design.
        let writers = history.hasEtcdAPI ? [] : history.membersServingTogether(.write)
        let servers =
            history.hasEtcdAPI
            ? Set(history.members) : writers.union(history.membersServingTogether(.read))
        for name in history.members {
            self.requests[name] = Requests(
                stops: load.runningTimes(ofMember: name).map(\.upperBound)
            )
        }
        for operation in load.sent where operation.member >= 0 {
            let member = history.members[Int(operation.member)]
            if operation.outcome == .ok {
                if writers.contains(member), !history.acknowledges(operation, as: .write) {
                    continue
                }
                self.requests[member]?.answered.append(load.wait(of: operation))
            } else if load.hasFailed(operation) {
                let isWrite = !history.hasEtcdAPI && history.operationClass(operation) == .write
                guard (isWrite ? writers : servers).contains(member) else { continue }
                self.requests[member]?.failedCalls.append(operation.call)
            }
        }
    }

    /// The recoveries in the order of the steps; nil for one after whose end nothing was sent.
    func all() -> [Recovery?] {
        self.steps.faults.indices.map { position in
            let recovery = self.recovery(of: position)
            return self.abandonment(of: position, during: recovery) ?? recovery
        }
    }

    /// If a unit gives up, the cluster never recovers, although the lab starts the member later.
    private func abandonment(of position: Int, during recovery: Recovery?) -> Recovery? {
        let fault = self.steps.faults[position]
        let recovered = min(recovery?.time.upperBound ?? .min, self.steps.reach(of: position))
        let end = max(self.steps.window(of: position).upperBound, recovered)
        let first = self.startLimits.countInFront { $0.time < fault.requestedStart }
        let failure = self.startLimits[first...].prefix { $0.time <= end }.first {
            fault.hit.contains($0.member)
        }
        guard let failure, failure.time < self.writes.load.upperBound else { return nil }
        let labStart = self.timeline.starts(of: failure.member, in: failure.time..<Int64.max).first
        let time =
            min(
                failure.time,
                fault.end ?? .max
            )..<min(labStart ?? .max, self.writes.load.upperBound)
        return Recovery(
            time: time,
            timeline: self.circumstances.timeline(of: time),
            whyOpen: .startLimit,
            fault: position
        )
    }

    private func recovery(of position: Int) -> Recovery? {
        let fault = self.steps.faults[position]
        guard let healed = fault.end, healed < self.writes.load.upperBound else { return nil }
        let untilNextStep = healed..<max(healed, self.steps.reach(of: position))
        // A learner or a removed member gets no requests.
        let servers = self.isLoadOnAPI ? self.setup.apiRoutes : self.timeline.voters(at: healed)
        let members = fault.hit.filter { servers.contains($0) && self.requests[$0] != nil }
        let returns =
            [self.returnOfWrites(during: untilNextStep)]
            + members.map { self.return(of: $0, during: untilNextStep) }
            + fault.hit.filter { !self.hasEtcdAPI || !members.contains($0) }.compactMap {
                self.returnOfProcess(of: $0, at: healed)
            }
            + self.returnsOfDependents(after: position, during: untilNextStep)
        let earliest = returns.map(\.earliest).reduce(healed, max)
        let time = healed..<returns.compactMap(\.seen).reduce(earliest, max)
        let firstWrite = self.writes.moments[self.writes.moments.countInFront { $0 < healed }...]
            .first
        let whole = healed..<max(time.upperBound, firstWrite ?? healed)
        let own = whole.clamped(to: untilNextStep)
        let setbacks = self.states.periods(within: time.clamped(to: own)) { state in
            members.contains(where: state.planned.keepsOutOfService)
                || fault.hit.contains(where: state.planned.down.contains)
        }
        let unseen = earliest..<whole.upperBound
        let unknown =
            (setbacks + self.steps.laterSteps(than: position, before: healed)).unknown(
                because: .otherStep
            )
            + [
                UnknownTime(
                    unseen,
                    unseen.count > self.setup.clientTimeout ? .unseenReturn : .resolution
                )
            ]
            + self.excusedOutages(during: own)
        var recovery = Recovery(
            time: time,
            timeline: self.circumstances.timeline(of: own, unknown: unknown),
            fault: position
        )
        recovery.timeline.append(UnknownTime(own.upperBound..<whole.upperBound, .otherStep))
        if returns.contains(where: { $0.seen == nil }) {
            let outlastsLoad =
                time.upperBound > self.writes.load.upperBound - self.setup.clientTimeout
            recovery.whyOpen = outlastsLoad ? .endNotSeen : .unseenReturn
        }
        recovery.isMeasured =
            recovery.isClosed && time.upperBound <= untilNextStep.upperBound
            && setbacks.length <= Leaderships.resolution
            && !self.delayedResponses.contains(time.upperBound)
        recovery.isInLoad = healed < self.timeline.start(of: .recovery) ?? .max
        return recovery
    }

    /// The parts of write outages that the lab may have caused, perhaps long before the heal.
    private func excusedOutages(during time: Range<Int64>) -> [UnknownTime] {
        self.writes.timeline.part(during: time).spans.flatMap { span in
            span.reasons.filter { !$0.mayHaveServed && $0 != .resolution }.map {
                UnknownTime(span.time, $0)
            }
        }
    }

    /// The end of the outage that follows the last acknowledgement before the heal.
    private func returnOfWrites(during time: Range<Int64>) -> Return {
        let healed = time.lowerBound
        let outages = self.writes.outages
        guard let outage = outages[outages.countInFront { $0.time.upperBound <= healed }...].first,
            let start = outage.timeline.spans.first?.time.lowerBound, start <= healed
        else { return Return(earliest: healed, seen: healed) }
        let tried = max(healed, outage.time.lowerBound)
        let doubt = outage.timeline.part(during: tried..<max(tried, time.upperBound)).spans.first {
            span in
            span.reasons.contains { $0.mayHaveServed || $0 == .resolution }
        }
        let isUntried = tried - healed > self.setup.clientTimeout
        return Return(
            earliest: isUntried ? healed : doubt?.time.lowerBound ?? outage.time.upperBound,
            seen: outage.isClosed ? outage.time.upperBound : nil
        )
    }

    /// The first answer to a request that was sent after the heal.
    private func `return`(of member: String, during time: Range<Int64>) -> Return {
        if self.setup.isBalanced, self.setup.apiservers.contains(member) {
            return self.returnToEndpoint(of: member, during: time)
        }
        let requests = self.requests[member] ?? Requests()
        var answer: Range<Int64>?
        let first = requests.answered.countInFront { $0.lowerBound < time.lowerBound }
        for wait in requests.answered[first...] {
            guard wait.lowerBound < answer?.upperBound ?? .max else { break }
            if wait.upperBound < answer?.upperBound ?? .max { answer = wait }
        }
        let end = min(
            answer?.lowerBound ?? .max,
            requests.unseenStop(after: time.lowerBound) ?? .max
        )
        let failures = requests.failedCalls.countInFront { $0 < end }
        let lastFailure = requests.failedCalls[..<failures].last ?? .min
        let known = max(time.lowerBound, lastFailure)
        // The member had not recovered while it left that request waiting. A short wait may have another
        // cause, and proves nothing about a longer time without requests.
        let waited = answer.flatMap {
            $0.count > max(History.canaryInterval, $0.lowerBound - known)
                ? $0.upperBound - History.canaryInterval : nil
        }
        return Return(
            earliest: max(known, waited ?? .min),
            seen: answer?.upperBound
        )
    }

    /// The time at which a member that was down or starting at the heal was ready; nil if it was neither.
    ///
    /// No answer proves that if the member gets no requests, or its client follows the leader.
    private func returnOfProcess(of member: String, at healed: Int64) -> Return? {
        let spans = self.timeline.spans(of: member)
        let first = spans.countInFront { $0.time.upperBound <= healed }
        let absence = spans[first...].prefix { $0.state == .down || $0.state == .starting }
        guard let last = absence.last, spans[first].time.contains(healed) else { return nil }
        let end = last.time.upperBound
        guard absence.endIndex < spans.count else {
            return Return(earliest: max(healed, min(end, self.writes.load.upperBound)))
        }
        return Return(earliest: max(healed, end - RoleTracker.pollInterval), seen: end)
    }

    /// A step on a member also takes out the apiservers that depend on it.
    private func returnsOfDependents(after position: Int, during time: Range<Int64>) -> [Return] {
        let fault = self.steps.faults[position]
        return self.removals.compactMap { removal in
            guard removal.overlaps(time.lowerBound..<time.lowerBound + 1),
                let start = removal.start, start >= fault.requestedStart
            else { return nil }
            // Beside another step, the cause of a removal is unknown.
            let active = self.steps.faults.indices.count {
                self.steps.window(of: $0).contains(start)
            }
            guard active <= 1 || fault.hit.contains(removal.apiserver) else {
                return Return(earliest: time.lowerBound)
            }
            return self.returnToEndpoint(of: removal.apiserver, during: time)
        }
    }

    /// The time at which the endpoint took an apiserver back; no request shows which one served it.
    ///
    /// It is unknown after a second removal, which may or may not be a part of the recovery.
    private func returnToEndpoint(of apiserver: String, during time: Range<Int64>) -> Return {
        let time = time.clamped(to: Int64.min..<max(time.lowerBound, self.timeline.loadEnd))
        let removals = self.removals.filter { $0.apiserver == apiserver && $0.overlaps(time) }
        guard removals.count == 1, removals[0].hasPassedCheck, let back = removals[0].end,
            back <= time.upperBound
        else { return Return(earliest: time.lowerBound) }
        return Return(earliest: back, seen: back)
    }
}
