import Basics
package import Faults
import Launchers
import Platform

/// Delays, throttles or reorders links between network namespaces, through the fabric's relay.
///
/// Its probes need no answer from a member, so they work for any system and during process faults.
package actor RelayFaultDriver: LinkDriver {
    private enum Finding {
        case measured(passed: Bool, String)
        case unmeasurable(reason: String)
    }

    /// The variation of an undisturbed transit time on a busy machine.
    private static let noise = Duration.milliseconds(20)

    private let condition: LinkCondition
    private let injector: FaultInjector
    /// Keeps the fault's rules in the fabric, where they combine as they do for proxies.
    private let rules: LinkFaultDriver
    /// The transit times before the fault.
    private var baseline: [Link: Duration] = [:]

    /// Nil unless the fault is a delay, a reordering or a bandwidth limit.
    package init?(_ fault: Fault, injector: FaultInjector) {
        guard fault.requirements.contains(.delayedLinks),
            let rules = LinkFaultDriver(fault, injector: injector)
        else { return nil }
        self.condition = LinkCondition(rules.effect)
        self.injector = injector
        self.rules = rules
    }

    private var relay: PacketRelay {
        get async throws {
            if let relay = await self.injector.fabric.relay { return relay }
            throw ChaosError(.failed, "relaying packets", "the cluster was stopped")
        }
    }

    package func check(_ fault: Fault, _ action: FaultAction) {}

    package func apply(_ fault: ActiveFault) async throws {
        await self.rules.apply(fault)
        try await self.relay.update()
    }

    package func reset(_ links: [Link]) async throws -> Int {
        try await self.relay.network.reset(links)
    }

    package func recheck(_ fault: ActiveFault) async -> [String] {
        do {
            let isIntact = try await self.relay.hasFilters(for: fault.action.links)
            return isIntact ? [] : ["its tc filters were deleted"]
        } catch {
            return ["\(error)"]
        }
    }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async throws {
        await self.rules.undo(fault)
        try await self.relay.update()
    }

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        await fault.action.links.probeEach { link in
            let name = "link \(link)"
            do {
                switch try await self.examine(link, phase, fault) {
                case .measured(let passed, let detail):
                    return [ProbeResult(phase: phase, name: name, passed: passed, detail: detail)]
                case .unmeasurable(let reason):
                    return [ProbeResult(phase: phase, name: name, preventedBy: reason)]
                }
            } catch {
                return [ProbeResult(phase: phase, name: name, passed: false, detail: "\(error)")]
            }
        }
    }

    /// Repeats a failed measurement, because another fault may have begun or ended during it.
    private func examine(
        _ link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async throws -> Finding {
        let deadline = ContinuousClock.now + self.injector.limits.working
        while true {
            let isLast = ContinuousClock.now >= deadline
            if phase == .during, await !self.rules.recheck(fault).isEmpty {
                return .measured(passed: false, "the relay has no rule for the fault")
            }
            if let other = await self.injector.linkFault(on: link, besides: fault.id) {
                return .unmeasurable(reason: "\(other.title) interferes")
            }
            guard let probe = try await self.relay.network.transitProbe(over: link) else {
                return .unmeasurable(reason: "a member was removed")
            }
            let finding =
                phase == .during
                ? try await self.measureEffect(on: link, with: probe, within: fault.patience)
                : try await self.measureHealth(of: link, with: probe, phase)
            guard case .measured(passed: false, _) = finding, !isLast else { return finding }
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    private func measureHealth(
        of link: Link,
        with probe: TransitProbe,
        _ phase: ProbeResult.Phase
    ) async throws -> Finding {
        let standing = await self.injector.fabric.standingTransitMax(of: link)
        let count = standing > .zero ? 1 : 3
        guard let time = try await probe.shortest(of: count, within: standing + .milliseconds(300))
        else { return .measured(passed: false, "no test packet arrived") }
        if phase == .before { self.baseline[link] = time }
        let bound = standing + max(Self.noise, .nanoseconds(self.condition.latency / 2))
        let isStillSlow = phase == .after && self.condition.latency > 0 && time >= bound
        return .measured(passed: !isStillSlow, "a test packet took \(time.milliseconds) ms")
    }

    private func measureEffect(
        on link: Link,
        with probe: TransitProbe,
        within patience: Duration
    ) async throws -> Finding {
        let before = try await self.relay.receivedPackets(on: link)
        let standing = Duration.nanoseconds(await self.injector.fabric.standing[link]?.latency ?? 0)
        let finding =
            if let rate = self.condition.bytesPerSecond {
                try await self.measureRate(rate, with: probe, standing: standing, within: patience)
            } else if self.condition.holdMax > 0 {
                try await self.measureOrder(with: probe, within: standing + .milliseconds(100))
            } else {
                try await self.measureDelay(
                    of: link,
                    with: probe,
                    standing: standing,
                    within: patience
                )
            }
        guard try await self.relay.receivedPackets(on: link) > before else {
            return .measured(passed: false, "the test packets did not reach the relay")
        }
        return finding
    }

    private func measureDelay(
        of link: Link,
        with probe: TransitProbe,
        standing: Duration,
        within patience: Duration
    ) async throws -> Finding {
        let least = standing + .nanoseconds(self.condition.delay(jitter: -1)) * 0.95
        let most = standing + .nanoseconds(self.condition.delay(jitter: 1))
        // A wait for a longer delay would postpone the heal.
        let canArrive = most <= standing + patience
        let limit = canArrive ? most + .seconds(1) : standing + patience
        let count = most * 3 < patience ? 3 : 1
        guard let time = try await probe.shortest(of: count, within: limit) else {
            return .measured(
                passed: !canArrive,
                "no test packet arrived in \(limit.milliseconds) ms"
            )
        }
        let baseline = self.baseline[link].map { ", baseline \($0.milliseconds) ms" } ?? ""
        return .measured(passed: time >= least, "one way \(time.milliseconds) ms\(baseline)")
    }

    /// A packet that is still held was overtaken too; `measureEffect` checks that the relay has them.
    private func measureOrder(
        with probe: TransitProbe,
        within limit: Duration
    ) async throws -> Finding {
        let count: UInt8 = 64
        let arrivals = try await probe.arrivals(of: count, within: limit)
        let places = (0..<count).map { arrivals.firstIndex(of: $0) ?? .max }
        let overtaken = places.indices.count { index in
            places[(index + 1)...].contains { $0 < places[index] }
        }
        let repeated = arrivals.count - Set(arrivals).count
        return .measured(
            passed: overtaken > 0 && (repeated > 0 || !self.condition.duplicates),
            "\(overtaken) of \(count) test packets were overtaken"
                + (self.condition.duplicates ? ", and \(repeated) arrived twice" : "")
        )
    }

    private func measureRate(
        _ rate: Int,
        with probe: TransitProbe,
        standing: Duration,
        within patience: Duration
    ) async throws -> Finding {
        // The traffic of 50 ms leaves half of the link's buffer to the members.
        let bytes = min(TransitProbe.bytesMax, max(1, rate / 20))
        let limit = standing + min(patience, .seconds(1))
        let transit = try await probe.send(bytes: bytes, within: limit)
        // The members' own traffic may take the whole bandwidth, so there is no lower bound.
        let seconds = ((transit.time ?? limit) - standing) / .seconds(1)
        let measured = Double(transit.bytes) / max(seconds, 1e-9)
        return .measured(
            passed: measured <= 1.25 * Double(rate),
            "\(transit.bytes) bytes passed at \(Int(measured)) bytes/s, limit \(rate)"
        )
    }
}
