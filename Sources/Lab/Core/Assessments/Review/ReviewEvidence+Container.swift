import ClusterModel
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// The rules for the memory limit and the probes.
extension ReviewEvidence {
    private static let probeGuide =
        "Kubernetes, \"Configure Liveness, Readiness and Startup Probes\""

    /// A new startup probe copies the liveness probe's check, so the checks are corrected first.
    var containerAdvice: [Advice?] {
        let isTimingKnown =
            !self.wasBusy && self.probeObstacle == nil && !self.cluster.hasDoubtfulProbes
        return [
            self.memoryLimit,
            self.check(of: .liveness) ?? (isTimingKnown ? self.livenessTiming : nil),
            self.check(of: .startup), isTimingKnown ? self.startTime : nil,
        ]
    }

    /// A sentence about a probe that can never pass in the real cluster.
    var probeObstacle: String? { self.cluster.container.obstacle(on: self.cluster.release) }

    var doubtOfProbes: String? {
        guard self.cluster.hasDoubtfulProbes else { return nil }
        return
            "The file's probes cannot pass on your release, but an older tern import may have assumed them; import the pod's manifest again."
    }

    private func values(of kind: ContainerEvent.Kind) -> [Int64] {
        self.containers.filter { $0.event.kind == kind }.map(\.event.value)
    }

    private var memoryLimit: Advice? {
        guard let limit = self.setup.memoryLimit, let peak = self.values(of: .peak).max(),
            Double(peak) > Self.fullShare * Double(limit)
        else { return nil }
        let kills = self.values(of: .memoryKill).count
        // A killed member has not reached its peak, which is far higher if the limit is tiny.
        let mebibytes = max((Int(2 * peak) >> 20) + 1, kills > 0 ? 256 : 0)
        let use =
            "A member used \(kills > 0 ? "at least " : "")\(Figures.decimalBytes(peak)) on this machine, and the limit is \(Figures.decimalBytes(limit))."
        return Advice(
            kind: .memoryLimit,
            change: "Raise the memory limit to at least \(mebibytes) MiB.",
            evidence: use
                + (kills > 0
                    ? " The limit killed a member \(Figures.quantity(kills, "time"))." : ""),
            source: "Kubernetes, \"Resource Management for Pods and Containers\"",
            edits: [.setMemoryLimit(bytes: mebibytes << 20)]
        )
    }

    /// The advice names the metrics port, because a kubelet has no certificate for the client port.
    private func check(of role: Container.Probe.Role) -> Advice? {
        let flaws = self.flaws(of: role)
        guard !flaws.isEmpty else { return nil }
        let path = role.soundCheck(on: self.cluster.release)
        return Advice(
            kind: role == .liveness ? .livenessProbe : .startupProbe,
            change:
                "Point the \(role.rawValue) probe at \(path), over plain HTTP on a port of listen-metrics-urls.",
            evidence: flaws.joined(separator: " "),
            source: Self.probeGuide,
            edits: [.setCheck(role, path: path)]
        )
    }

    private func flaws(of role: Container.Probe.Role) -> [String] {
        guard let probe = self.cluster.container[role] else { return [] }
        if let obstacle = probe.obstacle(as: role, on: self.cluster.release) { return [obstacle] }
        let behavior = ProbeBehavior(of: probe, on: self.cluster.release)
        var flaws: [String] = []
        if probe.check == Container.Probe.readAll {
            flaws.append("Its check asks all members, so the loss of one restarts healthy members.")
        } else if behavior.needsQuorum, role == .liveness {
            flaws.append(
                "Its check fails without a quorum, so a long partition or outage restarts healthy members."
            )
        }
        if behavior.needsSpace {
            let victims = role == .liveness ? "every member" : "every member that restarts"
            flaws.append(
                "Its check fails under the alarm NOSPACE, so at a full quota the kubelet keeps killing \(victims)."
            )
        }
        if role == .liveness, !flaws.isEmpty, let kill = self.needlessKill { flaws.append(kill) }
        return flaws
    }

    /// A probe is right to kill a member that hangs or whose disk does, but a restart cannot repair a network.
    private var needlessKill: String? {
        for (time, event) in self.containers where event.kind == .livenessKill {
            let fault = self.analysis.faults.last {
                // The last failed check may end just after the fault.
                $0.requestedStart <= time && time - 1_000_000_000 <= $0.end ?? .max
            }
            if let fault, fault.fault.has(.stalls) || fault.fault.has(.freezes),
                fault.hit.contains(event.member)
            {
                continue
            }
            let step = fault.flatMap(self.overview.step(of:)).map {
                " during the step \"\($0.title)\""
            }
            return
                "It killed \(event.member)\(step ?? ""), although that member was neither frozen nor on a slow disk."
        }
        return nil
    }

    /// A kill hides how long the member would have needed, so the advice is at least the timing of kubeadm.
    private var livenessTiming: Advice? {
        guard let kill = self.needlessKill else { return nil }
        let (seconds, threshold) = (15, 8)
        return Advice(
            kind: .livenessProbe,
            change:
                "Double the timeout and the failure threshold of the liveness probe, to at least \(seconds) s and \(threshold)."
                + " If it runs a command such as etcdctl, raise the timeout of that too.",
            evidence: kill,
            source: Self.probeGuide,
            edits: [.relaxLivenessProbe(timeoutMin: .seconds(seconds), thresholdMin: threshold)]
        )
    }

    /// The times of the starts that waited neither for the bootstrap nor for a cut link.
    private func startTimes(of kind: ContainerEvent.Kind) -> [Int64] {
        let load = self.analysis.timeline.start(of: .load) ?? .min
        let cuts = self.analysis.faults.filter { $0.fault.link != nil }.map {
            $0.window(until: .max)
        }
        return self.containers.filter { time, event in
            event.kind == kind && time - event.value >= load
                && !cuts.contains { $0.overlaps(time - event.value..<time + 1) }
        }.map(\.event.value)
    }

    private var startTime: Advice? {
        guard let limit = self.setup.startLimit else { return nil }
        // An earlier kill counted the failures of processes that crashed, and says nothing about the limit.
        let kills = self.startTimes(of: .startKill).filter { $0 >= limit }
        guard let start = (self.startTimes(of: .answered) + kills).max(),
            !kills.isEmpty || 2 * start > limit
        else { return nil }
        let seconds = max(60, (4 * start + 999_999_999) / 1_000_000_000)
        let measured =
            "A start took \(kills.contains(start) ? "over " : "")\(SpanText.rounded(start)) on this machine"
        return Advice(
            kind: .startupProbe,
            change: "Allow at least \(seconds) s for a start, with a startup probe.",
            evidence:
                "\(measured), and the probe can kill a member \(limit == 0 ? "at once" : "after \(SpanText.rounded(limit))")."
                + (kills.isEmpty
                    ? ""
                    : " It killed a starting member \(Figures.quantity(kills.count, "time"))."),
            source: Self.probeGuide,
            edits: [.allowStart(.seconds(seconds))]
        )
    }
}
