package import Faults

extension FaultRecord {
    /// The time it is held responsible for: from its effective (else requested) start to its
    /// effective (else requested) end, or to `end`, the run's, when it never ended.
    ///
    /// A cluster operation acts from its request on.
    package func window(until end: Int64) -> Range<Int64> {
        let start = self.isOperation ? self.requestedStart : self.start
        return start..<max(start, self.end ?? end)
    }

    /// Whether it is a cluster operation, such as an upgrade, and not a failure.
    package var isOperation: Bool {
        self.fault.operation != nil
    }

    package var isRestore: Bool { self.fault.has(.startsEpoch) }

    package var isLeaderTransfer: Bool { self.fault.has(.movesLeader) }

    /// The fault with whom it hit: `kill @leader → n1`; just the fault when it names them itself.
    package var title: String {
        let names = self.hit
        let text = self.fault.description
        let words = text.split { " ,/@".contains($0) }.map(String.init)
        if names.allSatisfy(words.contains) { return text }
        return "\(text) → \(names.joined(separator: ", "))"
    }

    /// The title in a table: a restore, which has its own section, omits its options and members.
    package var rowTitle: String {
        guard self.isRestore else { return self.title }
        return String(self.fault.description.split(separator: " --")[0])
    }

    /// The ends it hit: the members of a process fault; of a link fault the end that all its links
    /// share (the isolated member), or without such a one every end.
    package var hit: [String] {
        let links = self.links.map(\.names)
        // The links around a target come in pairs, each of which starts inside it. `@all` has no outside.
        if case .around(let targets, _) = self.fault.link?.topology, targets.count == 1,
            targets != [.all]
        {
            return stride(from: 0, to: links.count, by: 2).compactMap { links[$0].first }.reduce(
                into: []) { if !$0.contains($1) { $0.append($1) } }
        }
        var ends: [String] = []
        for end in self.ends where !ends.contains(end) { ends.append(end) }
        guard !links.isEmpty else { return ends }
        let shared = ends.filter { end in links.allSatisfy { $0.contains(end) } }
        return shared.isEmpty ? ends : shared
    }

    /// What kept it from being a good experiment; nil when nothing did.
    package var complaint: String? {
        let failed = self.probes.first { !$0.passed }
        let seen = failed.map {
            " (\($0.phase.rawValue): \($0.name)\($0.detail.isEmpty ? "" : ", \($0.detail)"))"
        }
        switch self.outcome {
        case .effective: return nil
        case _ where self.wasLeftOut: return nil
        case _ where self.isOperation:
            let reason = failed.map { ": \(self.clause(for: $0))" } ?? ""
            return "The operation \(self.title) failed\(reason)\(reason.hasSuffix(".") ? "" : ".")"
        case _ where self.earlyEnd != nil:
            return "The fault \(self.title) ended early\(seen ?? "")."
        case .ineffective: return "The fault \(self.title) did not take effect\(seen ?? "")."
        case .notHealed: return "The fault \(self.title) was not healed\(seen ?? "")."
        }
    }

    /// The detail of an operation's probe of a member continues that member's name.
    private func clause(for probe: ProbeResult) -> String {
        if probe.detail.isEmpty { return "the probe \(probe.name) did not pass" }
        if [ProbeResult.undoName, ProbeResult.resultName].contains(probe.name) {
            return probe.detail
        }
        return self.resolved.contains(probe.name)
            ? "\(probe.name) \(probe.detail)" : "\(probe.detail) (\(probe.name))"
    }
}
