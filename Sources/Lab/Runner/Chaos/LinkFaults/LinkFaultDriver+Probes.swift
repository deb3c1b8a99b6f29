import Basics
package import Faults

extension LinkFaultDriver {
    /// By how much the round trips of an undisturbed link may differ on a busy machine.
    private static let tripNoise = Duration.milliseconds(20)

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        if phase == .during {
            guard self.effect != .reset else { return [self.resetTookEffect(fault)] }
            for counter in await self.fabric.counters() {
                self.forwardedAtStart[counter.link] = counter.forwardedBytes
            }
        }
        return await fault.action.links.probeEach { await self.look(at: $0, phase, fault) }
    }

    /// Probes a link; a failure that another fault may have caused meanwhile does not count.
    private func look(
        at link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> [ProbeResult] {
        if let reason = await self.injector.hindrance(of: link, besides: fault.id) {
            return [await self.lookFromOutside(at: link, phase, fault, because: reason)]
        }
        if phase == .before, fault.origin == .condition,
            let reason = await self.injector.startingEnd(of: link, besides: fault.id)
        {
            return [await self.lookFromOutside(at: link, phase, fault, because: reason)]
        }
        let concluded = await self.injector.finished.count
        let results = await self.measure(link, phase, fault)
        if results.allSatisfy(\.passed) { return results }
        let reason = await self.injector.hindrance(of: link, besides: fault.id)
        let starting = await self.injector.startingEnd(of: link, besides: fault.id)
        if let reason = reason ?? starting {
            return [await self.lookFromOutside(at: link, phase, fault, because: reason)]
        }
        guard await self.injector.finished.count > concluded else { return results }
        return await self.measure(link, phase, fault)
    }

    private func measure(
        _ link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> [ProbeResult] {
        guard phase == .during else { return [await self.linkWorks(link, phase, fault)] }
        let condition = self.condition(of: link, in: fault)
        if condition.blockage != .none { return await self.linkIsBlocked(link, fault) }
        if condition.bytesPerSecond != nil {
            return [await self.linkIsThrottled(link, condition, fault)]
        }
        return [await self.linkIsSlow(link, condition, fault)]
    }

    private func condition(of link: Link, in fault: ActiveFault) -> LinkCondition {
        fault.action.links.contains(link) ? LinkCondition(self.effect) : .open
    }

    /// What can be told without the help of the link's ends: the rules in force, and the counters.
    private func lookFromOutside(
        at link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault,
        because reason: String
    ) async -> ProbeResult {
        guard phase == .during else {
            return ProbeResult(phase: phase, name: "link \(link)", preventedBy: reason)
        }
        let wanted = self.condition(of: link, in: fault)
        let inForce = await self.isInForce(wanted, on: link)
        let carried = await self.carried(over: link)
        let leaks = wanted.blockage != .none && carried > 0
        let seen = "\(inForce ? "rule active" : "rule not active"), \(carried) bytes passed"
        var result = ProbeResult(
            phase: phase,
            name: "link \(link)",
            preventedBy: reason,
            seen: seen
        )
        result.passed = inForce && !leaks
        return result
    }

    private func isInForce(_ condition: LinkCondition, on link: Link) async -> Bool {
        let found = await self.fabric.condition(of: link)
        return found.combined(with: condition) == found
    }

    private func carried(over link: Link) async -> Int {
        let now = await self.fabric.counters(of: link)?.forwardedBytes ?? 0
        return now - (self.forwardedAtStart[link] ?? 0)
    }

    /// Asks over a link: its source asks its target, or, where the target is a client that cannot
    /// be asked, the other way round.
    private nonisolated func ask(
        over link: Link,
        padding: Int = 0,
        limit: Duration
    ) async -> (answer: VersionAnswer, bytes: Int)? {
        if case .member(let name) = link.target {
            let answer = await self.fabric.probe(
                from: link.source,
                to: name,
                padding: padding,
                limit: limit
            )
            return answer.map { ($0, $0.traffic.forth) }
        }
        guard case .member(let name) = link.source else { return nil }
        let answer = await self.fabric.probe(from: link.target, to: name, limit: limit)
        return answer.map { ($0, $0.traffic.back) }
    }

    /// Who is asked over a link: its target, unless that is a client.
    nonisolated func answerer(of link: Link) -> LinkEnd {
        if case .member = link.target { link.target } else { link.source }
    }

    /// The shortest of a few undisturbed round trips; one quick trip is enough.
    private func shortestTrip(over link: Link, first: Duration) async -> Duration {
        var shortest = first
        for _ in 0..<3 where shortest > .milliseconds(5) {
            guard let (answer, _) = await self.ask(over: link, limit: .seconds(1)),
                answer.answered
            else { break }
            shortest = min(shortest, answer.elapsed)
        }
        return shortest
    }

    private func linkWorks(
        _ link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let deadline = ContinuousClock.now + self.limits.working
        let bound = self.healedWithin(link, fault)
        var seen = "the link has no proxy"
        repeat {
            if let (answer, _) = await self.ask(over: link, limit: .seconds(1)) {
                seen = "\(self.answerer(of: link)) \(answer.inWords)"
                if answer.answered && (phase == .before || answer.elapsed < bound) {
                    if phase == .before {
                        let shortest = await self.shortestTrip(over: link, first: answer.elapsed)
                        self.baseline[link] = shortest
                    }
                    return ProbeResult(
                        phase: phase,
                        name: "link \(link)",
                        passed: true,
                        detail: seen
                    )
                }
            }
            try? await Task.sleep(for: .milliseconds(20))
        } while ContinuousClock.now < deadline
        return ProbeResult(phase: phase, name: "link \(link)", passed: false, detail: seen)
    }

    /// How fast an answer must be for a slowed link to count as healed.
    private func healedWithin(_ link: Link, _ fault: ActiveFault) -> Duration {
        let condition = self.condition(of: link, in: fault)
        guard condition.latency > 0 else { return .seconds(1) }
        let undisturbed = self.baseline[link] ?? .zero
        return max(
            Self.tripNoise + undisturbed,
            .nanoseconds(2 * condition.latency - condition.jitter)
        )
    }

    /// A request sent over a blocked link must not arrive; over a link blocked one way only, the
    /// request against that way must.
    private func linkIsBlocked(_ link: Link, _ fault: ActiveFault) async -> [ProbeResult] {
        let asked = await self.ask(over: link, limit: fault.silence(self.limits))
        guard let (answer, bytes) = asked else { return [self.noProxy(link)] }
        let carried = await self.carried(over: link)
        let held = answer.traffic.held + answer.traffic.swallowed
        var results = [
            ProbeResult(
                phase: .during,
                name: "link \(link)",
                passed: !answer.answered && !answer.refused && bytes == 0 && carried == 0,
                detail:
                    "\(self.answerer(of: link)) \(answer.inWords); \(carried) bytes passed, \(held) probe bytes "
                    + "were buffered or dropped"
            )
        ]
        if !fault.action.links.contains(where: { $0.covers(link.reversed) }) {
            results.append(await self.linkStaysOpen(link.reversed, fault))
        }
        return results
    }

    private func linkStaysOpen(_ link: Link, _ fault: ActiveFault) async -> ProbeResult {
        let name = "link \(link) stays open"
        guard case .member = link.target else {
            let isOpen = await self.fabric.condition(of: link).blockage == .none
            var result = ProbeResult(
                phase: .during,
                name: name,
                preventedBy: "a member sends only responses to a client, and no request reaches it",
                seen: "\(isOpen ? "open" : "blocked") by the rules"
            )
            result.passed = isOpen
            return result
        }
        // No answer comes back, so each attempt takes its whole time, which a busy machine may exceed.
        let deadline = ContinuousClock.now + self.limits.working
        var limit = fault.silence(self.limits)
        while let (_, bytes) = await self.ask(over: link, limit: limit) {
            guard bytes == 0, ContinuousClock.now < deadline else {
                let detail = "\(bytes) bytes of a request passed"
                return ProbeResult(phase: .during, name: name, passed: bytes > 0, detail: detail)
            }
            limit *= 2
        }
        return self.noProxy(link)
    }

    private nonisolated func noProxy(_ link: Link) -> ProbeResult {
        ProbeResult(
            phase: .during,
            name: "link \(link)",
            passed: false,
            detail: "the link has no proxy"
        )
    }

    /// A round trip over a slow pair takes twice its latency; three are made where there is time.
    private func linkIsSlow(
        _ link: Link,
        _ condition: LinkCondition,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let least = Duration.nanoseconds(2 * max(0, condition.latency - condition.jitter))
        let most = Duration.nanoseconds(2 * (condition.latency + condition.jitter))
        var trips: [Duration] = []
        for _ in 0..<(most * 3 < fault.patience ? 3 : 1) {
            guard let (answer, _) = await self.ask(over: link, limit: most + .seconds(1)) else {
                return self.noProxy(link)
            }
            trips.append(answer.elapsed)
        }
        let before = self.baseline[link] ?? .zero
        let shortest = trips.min() ?? .zero
        let median = trips.sorted()[trips.count / 2]
        // A busy machine only ever adds to a trip, so the shortest one tells, as long as the
        // undisturbed trip was shorter than the least the latency must add. Where it was not, or jitter
        // may cancel the latency, only a clear rise counts.
        let isMeasurable = before < least * 0.95
        let isSeen =
            isMeasurable
            ? shortest >= least * 0.95
            : median >= max(least * 0.95, before + .nanoseconds(condition.latency / 2))
        guard isSeen || isMeasurable else {
            let reason = "the minimum delay is too short to distinguish from a normal round trip"
            return await self.lookFromOutside(at: link, .during, fault, because: reason)
        }
        return ProbeResult(
            phase: .during,
            name: "link \(link)",
            passed: await self.isInForce(condition, on: link) && isSeen,
            detail: "round trip \(median.milliseconds) ms, baseline \(before.milliseconds) ms"
        )
    }

    /// What passes of a request larger than the link carries in its time tells the rate.
    private func linkIsThrottled(
        _ link: Link,
        _ condition: LinkCondition,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        let rate = condition.bytesPerSecond ?? 1
        guard case .member = link.target else {
            // The members' answers are short; the rate towards a client is seen on the way there.
            let found = await self.fabric.condition(of: link).bytesPerSecond ?? .max
            return ProbeResult(
                phase: .during,
                name: "link \(link)",
                passed: found <= rate,
                detail: "limited to \(found) bytes/s by the active rules",
                mark: .prevented
            )
        }
        // A quarter of a second's worth; etcd's HTTP server takes a megabyte of headers.
        let worth = min(0.25, fault.patience / .seconds(1) / 2)
        let padding = min(900_000, max(256, Int(Double(rate) * worth)))
        let asked = await self.ask(over: link, padding: padding, limit: fault.patience)
        guard let (answer, bytes) = asked
        else { return self.noProxy(link) }
        let seconds = answer.elapsed / .seconds(1)
        let measured = Int(Double(bytes) / max(seconds, 1e-9))
        // At a low rate the members' own bytes may take all of the probe's time, and a high one may be
        // more than the machine carries.
        let inForce = await self.isInForce(condition, on: link)
        return ProbeResult(
            phase: .during,
            name: "link \(link)",
            passed: inForce && Double(measured) <= 1.25 * Double(rate),
            detail: "\(bytes) bytes passed at \(measured) bytes/s, limit \(rate)"
        )
    }

    private func resetTookEffect(_ fault: ActiveFault) -> ProbeResult {
        let names = fault.action.links.pairs.map(\.description).joined(separator: " ")
        return ProbeResult(
            phase: .during,
            name: "link \(names)",
            passed: self.resets > 0,
            detail: self.resets == 1
                ? "1 connection was reset" : "\(self.resets) connections were reset"
        )
    }
}
