/// What a `fault` event of a history tells: a step in the life of one fault.
public enum FaultPhase: String, Codable, Hashable, Sendable, CaseIterable {
    /// It was asked for; nothing is known yet.
    case fired
    /// It was injected, and its probes say that it took effect.
    case tookEffect = "bit"
    /// It was undone, and its probes say that it is gone.
    case healed
    /// A probe failed: the fault did not take effect, or did not heal.
    case failed
}

/// The fields of a history's `fault` events, so that who writes and who reads them cannot disagree.
extension FaultRecord {
    /// The record as ordered names and values, times relative to `origin` on the same clock.
    ///
    /// Each probe is one field `probe` with the value `phase passed|failed name: detail`.
    public func fields(phase: FaultPhase, origin: Int64 = 0) -> [(name: String, value: String)] {
        var fields: [(name: String, value: String)] = [
            ("id", "\(self.id)"), ("fault", self.fault.description), ("phase", phase.rawValue),
            ("resolved", self.resolved.joined(separator: ",")),
            ("requested", "\(self.requestedStart - origin)"),
        ]
        let times = [
            ("effective", self.effectiveStart), ("requestedEnd", self.requestedEnd),
            ("effectiveEnd", self.effectiveEnd), ("reverted", self.revertedAt),
        ]
        for (name, time) in times {
            if let time { fields.append((name, "\(time - origin)")) }
        }
        if case .compact(let revision) = self.fault.operation {
            fields.append(("compacts", revision.map { "\($0)" } ?? "current"))
        }
        if self.isOptional == true { fields.append(("optional", "yes")) }
        fields.append(("outcome", self.outcome.rawValue))
        for probe in self.probes {
            let passed = probe.passed ? "passed" : "failed"
            let detail = probe.detail.isEmpty ? "" : ": \(probe.detail)"
            fields.append(("probe", "\(probe.phase.rawValue) \(passed) \(probe.name)\(detail)"))
            if let mark = probe.mark { fields.append(("mark", mark.rawValue)) }
            if let time = probe.discardedAt { fields.append(("discarded", "\(time - origin)")) }
        }
        return fields
    }

    /// The record behind the fields of one event, or nil when they are not a fault's.
    ///
    /// The last event of a fault carries everything the earlier ones did.
    public init?(fields: [(name: String, value: String)]) {
        func value(_ name: String) -> String? { fields.first { $0.name == name }?.value }
        guard let id = value("id").flatMap({ Int($0) }),
            let text = value("fault"), let fault = try? Fault(parsing: text),
            let requested = Self.time(value("requested"))
        else { return nil }
        var probes: [ProbeResult] = []
        for field in fields {
            if field.name == "probe", let probe = ProbeResult(field: field.value) {
                probes.append(probe)
            }
            if field.name == "mark", let last = probes.indices.last {
                probes[last].mark = .init(rawValue: field.value)
            }
            if field.name == "discarded", let last = probes.indices.last {
                probes[last].discardedAt = Self.time(field.value)
            }
        }
        self.init(
            id: id,
            fault: fault,
            resolved: (value("resolved") ?? "").split(separator: ",").map(String.init),
            requestedStart: requested,
            requestedEnd: Self.time(value("requestedEnd")),
            effectiveStart: Self.time(value("effective")),
            effectiveEnd: Self.time(value("effectiveEnd")),
            probes: probes,
            outcome: value("outcome").flatMap { Outcome(rawValue: $0) } ?? .effective
        )
        self.revertedAt = Self.time(value("reverted"))
        self.isOptional = value("optional") == "yes" ? true : nil
    }

    /// A time within decades of the run's start: whoever judges the run adds to it and subtracts from it.
    private static func time(_ text: String?) -> Int64? {
        guard let time = text.flatMap({ Int64($0) }), time.magnitude < 1 << 60 else { return nil }
        return time
    }
}

extension ProbeResult {
    fileprivate init?(field: String) {
        let words = field.split(separator: " ", maxSplits: 2, omittingEmptySubsequences: false)
        guard words.count == 3, let phase = Phase(rawValue: String(words[0])) else { return nil }
        var name = words[2]
        var detail = Substring()
        if let colon = name.firstIndex(where: { $0 == ":" }) {
            detail = name[name.index(after: colon)...].drop { $0 == " " }
            name = name[..<colon]
        }
        self.init(
            phase: phase,
            name: String(name),
            passed: words[1] == "passed",
            detail: String(detail)
        )
    }
}
