package import Launchers
import Basics
import ClusterModel
package import Faults

/// Drops packets with nftables rules, or resets connections, between hosts or network namespaces.
package actor PacketFaultDriver: LinkDriver {
    /// How long the rules of a reset stay: several heartbeats, so that every stream meets them.
    private static let resetTime = Duration.milliseconds(400)

    private let effect: LinkEffect
    private let network: any PacketNetwork
    private let injector: FaultInjector
    /// A member of each host or namespace that has rules of this fault; nil for the clients' namespace.
    private var filtered: [(member: ResolvedMember?, ruleCount: Int)] = []
    private var resets = 0
    private var routes: [String: [String: [PacketFilter.Route]]] = [:]

    package init?(_ fault: Fault, host: SystemdHost, injector: FaultInjector) {
        self.init(fault, host, injector)
    }

    package init?(_ fault: Fault, namespaces: ClusterNetwork, injector: FaultInjector) {
        self.init(fault, namespaces, injector)
    }

    private init?(_ fault: Fault, _ network: any PacketNetwork, _ injector: FaultInjector) {
        guard let effect = fault.link?.effect else { return nil }
        self.effect = effect
        self.network = network
        self.injector = injector
    }

    private var namespaces: ClusterNetwork? { self.network as? ClusterNetwork }
    private var rules: PacketRules {
        get async {
            PacketRules(
                cluster: await self.network.cluster,
                routes: self.routes,
                instances: await self.namespaces?.instances ?? []
            )
        }
    }

    package func widen(_ action: FaultAction) async -> FaultAction {
        var action = action
        let rules = await self.rules
        action.links = rules.widened(rules.withoutLinksAmongClients(action.links))
        return action
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        guard self.namespaces == nil else { return }
        for case .client(let number) in action.links.flatMap({ [$0.source, $0.target] }) {
            throw ChaosError(
                .unusable,
                "\(fault)",
                "other hosts cannot tell c\(number) from the other clients; use @clients"
            )
        }
        try await Self.each(self.matches(for: action.links)) { [network] in
            try await network.filter(at: $0.0).check()
        }
        try await Self.each(self.network.cluster.members) {
            try await self.findRoutes(of: $0, on: action.links)
        }
    }

    private func findRoutes(of member: ResolvedMember, on links: [Link]) async throws {
        let rules = await self.rules
        let names = (links + links.map(\.reversed)).filter { $0.source == .member(member.name) }
            .compactMap { rules.member($0.target)?.advertisePeerURL.host }
        guard !names.isEmpty else { return }
        self.routes[member.name] = try await self.network.filter(at: member).routes(
            to: Set(names).sorted()
        )
    }

    /// The rules for each host, with one of its members.
    private func matches(for links: [Link]) async -> [(ResolvedMember?, [PacketMatch])] {
        let rules = await self.rules
        let links = rules.includingInstances(links)
        var hosts: [(ResolvedMember?, [PacketMatch])] = []
        // A second rule for the same packets would raise their loss.
        for link in links where !links.contains(where: { $0 != link && $0.covers(link) }) {
            let isOneWay = self.effect.blocks && !links.contains(link.reversed)
            guard let (member, matches) = rules.matches(for: link, isOneWay: isOneWay) else {
                continue
            }
            if let index = hosts.firstIndex(where: {
                $0.0?.remoteHost == member?.remoteHost
                    && $0.0?.networkNumber == member?.networkNumber
            }) {
                hosts[index].1 += matches.filter { !hosts[index].1.contains($0) }
            } else {
                hosts.append((member, matches))
            }
        }
        return hosts
    }

    package func apply(_ fault: ActiveFault) async throws {
        if self.effect == .reset, self.namespaces != nil {
            self.resets = try await self.reset(fault.action.links)
            return
        }
        let hosts = await self.matches(for: fault.action.links)
        self.filtered = hosts.map { ($0.0, $0.1.count) }
        try await Self.each(hosts) { [network, effect] in
            try await network.filter(at: $0.0).add($0.1, effect: effect, for: fault.id)
        }
        guard self.effect == .reset else { return }
        // Two followers exchange only a keep-alive message, about every 1.7 s.
        for _ in 0..<6 where self.resets == 0 {
            try await Task.sleep(for: Self.resetTime)
            for (member, _) in self.filtered {
                self.resets +=
                    try await self.network.filter(at: member).matchedPackets(for: fault.id) ?? 0
            }
        }
    }

    /// Only namespaces can do this.
    ///
    /// On hosts, a reset is a rule.
    package func reset(_ links: [Link]) async throws -> Int {
        try await self.namespaces?.reset(links) ?? 0
    }

    package func recheck(_ fault: ActiveFault) async -> [String] {
        let checks = self.filtered.map { member, expected in
            Task { () -> String? in
                // The heal reports a host that does not answer. A removed member needs no rules.
                guard
                    let count = try? await self.network.filter(at: member).ruleCount(for: fault.id),
                    count < expected
                else { return nil }
                if let member, await self.rules.member(.member(member.name)) == nil { return nil }
                return "its nftables rules at \(member?.name ?? "the clients") were deleted"
            }
        }
        var evidence: [String?] = []
        for check in checks { evidence.append(await check.value) }
        return evidence.compactMap(\.self)
    }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async throws {
        try await Self.each(self.filtered) { [network] in
            try await network.filter(at: $0.member).remove(for: fault.id)
        }
    }

    /// Acts on all hosts at once, and lets all finish before it throws the first failure.
    private static func each<Item: Sendable>(
        _ items: [Item],
        _ body: @escaping @Sendable (Item) async throws -> Void
    ) async throws {
        _ = try await items.map { item in Task { try await body(item) } }.values()
    }

    // MARK: Probes

    package func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult] {
        guard phase != .during || self.effect != .reset else {
            let name = "link " + fault.action.links.pairs.map(\.description).joined(separator: " ")
            let detail =
                "\(self.resets) "
                + (self.namespaces == nil
                    ? "packets were answered with a reset" : "connections were reset")
            return [
                ProbeResult(phase: phase, name: name, passed: self.resets > 0, detail: detail)
            ]
        }
        if case .lose(let permille) = self.effect {
            let probe = LossProbe(permille: permille)
            return await fault.action.links.probeEach {
                [await self.measure($0, with: probe, phase, fault)]
            }
        }
        // A request needs both directions, so one probe serves a pair.
        return await fault.action.links.pairs.probeEach { link in
            async let leak = phase == .during ? self.leak(against: link, fault) : nil
            var result = await self.look(at: link, phase, fault)
            if let leak = await leak, result.passed {
                (result.passed, result.detail) = (false, leak)
            }
            return [result]
        }
    }

    /// The evidence that a connection from a link's target is not cut; nil if it is.
    ///
    /// Raft's messages travel on the connection that their receiver dials. Between hosts, that has other rules.
    private func leak(against link: Link, _ fault: ActiveFault) async -> String? {
        guard self.namespaces == nil, case (.member, .member) = (link.source, link.target) else {
            return nil
        }
        do {
            let limit = fault.silence(self.injector.limits)
            let reply = try await self.network.request(
                over: link.reversed,
                of: self.injector,
                within: limit
            )
            // A one-way cut lets packets without data pass.
            let passes =
                reply == .answered || reply == .closed && fault.action.links.contains(link.reversed)
            return passes ? "a request from \(link.target) was answered" : nil
        } catch {
            return "\(error)"
        }
    }

    private func look(
        at link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        func result(_ passed: Bool, _ detail: String) -> ProbeResult {
            ProbeResult(phase: phase, name: "link \(link)", passed: passed, detail: detail)
        }
        // A request that another fault holds up would delay this one until its timeout.
        if phase == .before, let other = await self.injector.hindrance(of: link, besides: fault.id)
        {
            return ProbeResult(phase: phase, name: "link \(link)", preventedBy: other)
        }
        let deadline = ContinuousClock.now + self.injector.limits.working
        while true {
            let limit = phase == .during ? fault.silence(self.injector.limits) : .seconds(1)
            let reply: PacketFilter.Reply
            do {
                let found = try await self.network.request(
                    over: link,
                    of: self.injector,
                    within: limit
                )
                reply = found == .closed ? .answered : found
            } catch {
                return result(false, "\(error)")
            }
            let seen =
                "a request "
                + (reply == .answered
                    ? "was answered" : reply == .refused ? "was refused" : "timed out")
            let other = await self.interference(on: link, besides: fault.id)
            if phase == .during {
                var packets = await self.droppedPackets(on: link, by: fault)
                // A client's request meets the rules of the other direction first.
                if packets == 0, fault.action.links.contains(link.reversed) {
                    packets = await self.droppedPackets(on: link.reversed, by: fault)
                }
                let rules =
                    packets.map { "its rules have dropped \($0) packets" }
                    ?? "the fault has no rules"
                let isBlocked = reply == .silent && packets ?? 0 > 0
                guard !isBlocked, packets != nil, reply != .answered, let other else {
                    return result(isBlocked, "\(seen); \(rules)")
                }
                return ProbeResult(
                    phase: phase,
                    name: "link \(link)",
                    preventedBy: other,
                    seen: "\(seen); \(rules)"
                )
            }
            if reply == .answered { return result(true, seen) }
            if let other {
                return ProbeResult(phase: phase, name: "link \(link)", preventedBy: other)
            }
            guard ContinuousClock.now < deadline else { return result(false, seen) }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    private func interference(on link: Link, besides id: Int) async -> String? {
        if let reason = await self.injector.hindrance(of: link, besides: id) { return reason }
        return await self.injector.startingEnd(of: link, besides: id)
    }

    private func measure(
        _ link: Link,
        with probe: LossProbe,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        func result(_ passed: Bool, _ detail: String) -> ProbeResult {
            ProbeResult(phase: phase, name: "link \(link)", passed: passed, detail: detail)
        }
        let expected = phase == .during ? probe.expected : 0...0
        let transit = await self.injector.fabric.standingTransitMax(of: link)
        let deadline = ContinuousClock.now + self.injector.limits.working
        while true {
            let lost: Int?
            do {
                lost = try await self.namespaces?.lostDatagrams(
                    of: probe.count,
                    over: link,
                    transit: transit
                )
            } catch {
                return result(false, "\(error)")
            }
            guard let lost else {
                return ProbeResult(
                    phase: phase,
                    name: "link \(link)",
                    preventedBy: "a member was removed"
                )
            }
            let seen = "\(lost) of \(probe.count) test packets were lost"
            if phase == .during, await self.droppedPackets(on: link, by: fault) == nil {
                return result(false, "\(seen), but the fault has no rules")
            }
            if expected.contains(lost) { return result(true, seen) }
            // Another fault may hold or drop packets, and its duplicates replace lost ones.
            if let other = await self.injector.linkFault(on: link, besides: fault.id) {
                return ProbeResult(
                    phase: phase,
                    name: "link \(link)",
                    preventedBy: "\(other.title) interferes",
                    seen: seen
                )
            }
            // The rules of a fault that was just healed may still be there.
            guard lost > expected.upperBound, ContinuousClock.now < deadline else {
                return result(false, seen)
            }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    private func droppedPackets(on link: Link, by fault: ActiveFault) async -> Int? {
        guard let (member, _) = await self.rules.matches(for: link, isOneWay: false) else {
            // A member was removed meanwhile.
            return self.filtered.isEmpty ? nil : 0
        }
        return await (try? self.network.filter(at: member))?.matchedPackets(for: fault.id)
    }
}
