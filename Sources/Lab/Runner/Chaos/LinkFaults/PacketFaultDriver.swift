import Basics
package import Clusters
package import Faults

/// Blocks or resets links between hosts with nftables rules.
package actor PacketFaultDriver: FaultDriver {
    /// How long the rules of a reset stay: several heartbeats, so that every stream meets them.
    private static let resetTime = Duration.milliseconds(400)

    private let effect: LinkEffect
    private let host: SystemdHost
    private let injector: FaultInjector
    /// A member of each host that has rules of this fault.
    private var filtered: [ResolvedMember] = []
    private var resetPackets = 0

    package init?(_ fault: Fault, host: SystemdHost, injector: FaultInjector) {
        guard let effect = fault.link?.effect else { return nil }
        self.effect = effect
        self.host = host
        self.injector = injector
    }

    /// The reason why nftables cannot inject a fault; nil if it can, or if it is no link fault.
    package static func obstacle(to fault: Fault) -> String? {
        guard let effect = fault.link?.effect else { return nil }
        if fault.endsAtSnapshot {
            return "--until snapshot needs links: proxy, with all members on this machine"
        }
        return effect.blocks || effect == .reset
            ? nil : "links between hosts can be cut or reset, but not delayed or throttled"
    }

    private var rules: PacketRules { get async { PacketRules(cluster: await self.host.cluster) } }

    package func widen(_ action: FaultAction) async -> FaultAction {
        var action = action
        action.links = await self.rules.widened(action.links)
        return action
    }

    package func check(_ fault: Fault, _ action: FaultAction) async throws {
        if let obstacle = Self.obstacle(to: fault) {
            throw ChaosError(.unusable, "\(fault)", obstacle)
        }
        for case .client(let number) in action.links.flatMap({ [$0.source, $0.target] }) {
            throw ChaosError(
                .unusable,
                "\(fault)",
                "other hosts cannot tell c\(number) from the other clients; use @clients"
            )
        }
        try await Self.each(self.matches(for: action.links)) { [host] in
            try await host.packetFilter(of: $0.0).check()
        }
    }

    /// The rules for each host, with one of its members.
    private func matches(for links: [Link]) async -> [(ResolvedMember, [PacketMatch])] {
        let rules = await self.rules
        var hosts: [(ResolvedMember, [PacketMatch])] = []
        for link in links {
            let isOneWay = !links.contains(link.reversed)
            guard let (member, matches) = rules.matches(for: link, isOneWay: isOneWay) else {
                continue
            }
            if let index = hosts.firstIndex(where: { $0.0.remoteHost == member.remoteHost }) {
                hosts[index].1 += matches.filter { !hosts[index].1.contains($0) }
            } else {
                hosts.append((member, matches))
            }
        }
        return hosts
    }

    package func apply(_ fault: ActiveFault) async throws {
        let hosts = await self.matches(for: fault.action.links)
        self.filtered = hosts.map(\.0)
        let resets = self.effect == .reset
        try await Self.each(hosts) { [host] in
            try await host.packetFilter(of: $0.0).add($0.1, resets: resets, for: fault.id)
        }
        guard resets else { return }
        try await Task.sleep(for: Self.resetTime)
        for member in self.filtered {
            self.resetPackets +=
                try await self.host.packetFilter(of: member).matchedPackets(for: fault.id) ?? 0
        }
    }

    package func awaitEnd(of fault: ActiveFault) -> Bool { false }

    package func undo(_ fault: ActiveFault) async throws {
        try await Self.each(self.filtered) { [host] in
            try await host.packetFilter(of: $0).remove(for: fault.id)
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
            let detail = "\(self.resetPackets) packets were answered with a reset"
            return [
                ProbeResult(phase: phase, name: name, passed: self.resetPackets > 0, detail: detail)
            ]
        }
        // A request needs both directions, so one probe serves a pair.
        return await fault.action.links.pairs.probeEach { [await self.look(at: $0, phase, fault)] }
    }

    private func look(
        at link: Link,
        _ phase: ProbeResult.Phase,
        _ fault: ActiveFault
    ) async -> ProbeResult {
        func result(_ passed: Bool, _ detail: String) -> ProbeResult {
            ProbeResult(phase: phase, name: "link \(link)", passed: passed, detail: detail)
        }
        let deadline = ContinuousClock.now + self.injector.limits.working
        while true {
            let limit = phase == .during ? fault.silence(self.injector.limits) : .seconds(1)
            let reply: PacketFilter.Reply
            do { reply = try await self.request(over: link, within: limit) } catch {
                return result(false, "\(error)")
            }
            let seen =
                "a request "
                + (reply == .answered
                    ? "was answered" : reply == .refused ? "was refused" : "timed out")
            let other = await self.interference(on: link, besides: fault.id)
            if phase == .during {
                let packets = await self.droppedPackets(on: link, by: fault)
                let rules =
                    packets.map { "the rules on its host have dropped \($0) packets" }
                    ?? "its host has no rules"
                let isBlocked =
                    reply == .silent && packets ?? 0 > 0 || reply != .answered && other != nil
                return result(packets != nil && isBlocked, "\(seen); \(rules)")
            }
            if reply == .answered { return result(true, seen) }
            if let other { return result(true, ProbeResult.notAsked + other) }
            guard ContinuousClock.now < deadline else { return result(false, seen) }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    private func interference(on link: Link, besides id: Int) async -> String? {
        if let reason = await self.injector.hindrance(of: link, besides: id) { return reason }
        return await self.injector.startingEnd(of: link, besides: id)
    }

    /// Sends a request from the host of a link's source; for clients, from this machine.
    private func request(over link: Link, within limit: Duration) async throws -> PacketFilter.Reply
    {
        let rules = await self.rules
        let ends = [link.source, link.target].compactMap(rules.member)
        if ends.count == 2 {
            return try await self.host.packetFilter(of: ends[0]).request(
                to: ends[1].advertisePeerURL,
                within: limit
            )
        }
        guard let name = ends.first?.name, let member = await self.injector.member(name) else {
            return .refused
        }
        let answer = await self.injector.fabric.ask(member, limit: limit)
        return answer.answered ? .answered : answer.refused ? .refused : .silent
    }

    private func droppedPackets(on link: Link, by fault: ActiveFault) async -> Int? {
        guard let member = await self.rules.matches(for: link, isOneWay: false)?.member else {
            // A member was removed meanwhile.
            return self.filtered.isEmpty ? nil : 0
        }
        return await (try? self.host.packetFilter(of: member))?.matchedPackets(for: fault.id)
    }
}
