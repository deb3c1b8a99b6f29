import Checkers
import Faults
import Histories

extension ReviewEvidence {
    /// The share of failed requests below which a busy machine may be the cause.
    private static let noticeableShare = 0.01

    var answers: [Answer] {
        [
            self.data, self.failures, self.maintenance, self.upgrade, self.restore, self.disk,
            self.kubernetes,
        ]
    }

    /// The way to test what this run did not reach.
    private var repetition: String? {
        self.command().map { (self.advice.isEmpty ? "" : "make the changes below, then ") + $0 }
    }

    /// The answer to a question of which no step has a result.
    private func open(_ question: Answer.Question, _ mishap: String?, _ omission: String?) -> Answer
    {
        Answer(
            question,
            [mishap ?? "Not tested, because \(omission ?? "no client made a request")."],
            isTested: mishap != nil,
            command: mishap == nil && self.judgement.status != .holds ? self.repetition : nil
        )
    }

    /// Whether the checks have shown that no acknowledged write was lost or misread.
    private var isDataIntact: Bool {
        self.judgement.status != .violated && self.judgement.missingWrites == 0
            && self.judgement.results.contains { $0.name == "linearizable" && $0.status == .holds }
    }

    private var data: Answer {
        let violation =
            self.judgement.status == .violated
            ? "The run found a violation: \(self.judgement.reason)" : nil
        if self.course.setup.skipsSyncs {
            let cause =
                "No. With unsafe-no-fsync the members never sync, so a power loss can lose acknowledged writes."
            let lost = self.judgement.missingWrites.flatMap {
                $0 > 0 ? "This run lost \(Figures.count($0))." : nil
            }
            return Answer(.data, [cause, lost ?? violation])
        }
        if let violation {
            let isLost = self.judgement.missingWrites ?? 0 > 0
            return Answer(.data, [isLost ? "No." : "That is not shown.", violation])
        }
        guard self.isDataIntact, !self.trials(.member).isEmpty else {
            return Answer(
                .data,
                ["Not tested, because the run is incomplete."],
                isTested: false,
                command: self.repetition
            )
        }
        let checked =
            "No failure lost an acknowledged write (\(Figures.count(self.course.workloadWrites)) checked)"
        guard self.trials(.power).isEmpty else {
            return Answer(.data, ["Yes. \(checked), not even a power loss of all members."])
        }
        let power =
            self.mishap(.power)
            ?? "A power loss was not tested, because \(self.omission(.power) ?? "the load had ended")."
        return Answer(
            .data,
            ["\(checked).", power],
            command: self.judgement.status == .holds ? nil : self.repetition
        )
    }

    private var failures: Answer {
        let (members, zones) = (self.trials(.member), self.trials(.zone))
        let mishap = self.mishap(.member, .zone)
        if let lack = self.course.lackOfTolerance {
            return Answer(
                .failures,
                [lack, "All writes stop until the failed member is back.", mishap]
            )
        }
        guard !members.isEmpty else { return self.open(.failures, mishap, self.omission(.member)) }
        let critical = self.course.criticalZones.map(\.name)
        let zone =
            if !critical.isEmpty {
                "If zone \(critical.joined(separator: " or ")) is lost, all writes stop until it is back."
            } else if !zones.isEmpty {
                "If a zone is lost, \(zones.pause)."
            } else {
                "The loss of a zone was not tested, because \(self.omission(.zone) ?? "the cluster file has no zones")."
            }
        let worst = members.worstForRequests.flatMap { trial in
            trial.failures.share < Self.noticeableShare
                ? nil
                : "Until it is back, up to \(trial.failures.text) of requests fail (\"\(trial.step.title)\")."
        }
        return Answer(
            .failures,
            [
                mishap, "If a member fails, \(members.pause).", worst, zone,
                self.isDataIntact ? "No write is lost." : nil,
            ],
            command: self.course.setup.zones.isEmpty
                ? self.command().map {
                    "add \"zones: {names: [a, b, c]}\" to the cluster file, then \($0)"
                } : nil
        )
    }

    private var maintenance: Answer {
        let all = self.trials(.restart, .defrag, .replace)
        let mishap = self.mishap(.restart, .defrag, .replace)
        guard !all.isEmpty else { return self.open(.maintenance, mishap, self.omission(.restart)) }
        guard self.course.lackOfTolerance == nil else {
            return Answer(
                .maintenance,
                ["No. Every restart loses the quorum, and \(all.pause).", mishap]
            )
        }
        let topics: KeyValuePairs<AssessedStep.Topic, String> = [
            .restart: "rolling restart", .defrag: "defragmentation",
            .replace: "follower's replacement",
        ]
        let parts = topics.map { topic, name -> String? in
            let own = self.trials(topic)
            guard own.isEmpty else { return "In a \(name), \(own.pause)." }
            return self.omission(topic).map { "A \(name) was not tested, because \($0)." }
        }
        let worst = all.worstForRequests.flatMap {
            $0.failures.share < Self.noticeableShare
                ? nil : "Up to \($0.failures.text) of requests fail meanwhile."
        }
        let isComplete = self.omission(.restart, .defrag, .replace) == nil && mishap == nil
        return Answer(
            .maintenance,
            [
                self.refusal(.restart, .defrag, .replace)
                    ?? (isComplete ? self.consent(to: all) : nil), mishap,
            ] + parts + [worst]
        )
    }

    /// Yes, if clients need not wait for longer than their timeout.
    private func consent(to trials: [Trial]) -> String {
        guard trials.allSatisfy({ $0.gap == 0 || $0.outage?.isClosed == true }) else {
            return "No."
        }
        return trials.longestGap <= self.course.setup.clientTimeout
            ? "Yes." : "Only if clients can wait for \(SpanText.rounded(trials.longestGap))."
    }

    private var upgrade: Answer {
        let records = self.faultyRecords.map {
            "The snapshot shows \($0). Such records can break an upgrade to etcd 3.6."
        }
        guard let step = self.assessment.steps.first(where: { $0.topic == .upgrade }) else {
            return Answer(
                .upgrade,
                ["Not tested.", records],
                isTested: records != nil,
                command: self.command(adding: "--upgrade-to VERSION")
            )
        }
        let (up, down) = (self.trials(.upgrade), self.trials(.downgrade))
        if let mishap = self.mishap(.upgrade) {
            return Answer(.upgrade, [self.refusal(.upgrade), mishap, records])
        }
        guard let trial = up.first else { return self.open(.upgrade, nil, self.omission(.upgrade)) }
        let stores = self.course.timeline.stores(during: trial.row.window)
        let name =
            stores.isEmpty
            ? "In the step \"\(step.title)\""
            : "In the upgrade from \(stores.joined(separator: " to "))"
        let back =
            down.isEmpty
            ? self.mishap(.downgrade)
                ?? self.omission(.downgrade).map { "Going back was not tested, because \($0)." }
            : "Going back works, and \(down.pause)."
        let reachesNext = !self.version(at: trial.row.window.upperBound).lexicographicallyPrecedes([
            3, 6,
        ])
        let warning = self.snapshot?.falseLearners == 0 ? "Perhaps not yet." : "Not yet."
        let verdict =
            records.flatMap { reachesNext ? "\(warning) \($0)" : nil }
            ?? (self.isDataIntact && !down.isEmpty ? self.consent(to: up + down) : nil)
        return Answer(
            .upgrade,
            [verdict, "\(name), \(up.pause).", back, self.isDataIntact ? "No write is lost." : nil]
        )
    }

    private var restore: Answer {
        guard !self.trials(.restore).isEmpty, let time = self.judgement.restores.first?.timeToResume
        else {
            let silence =
                self.trials(.restore).isEmpty ? nil : "No write succeeded after the restore."
            return self.open(
                .restore,
                self.mishap(.backup, .restore) ?? silence,
                self.omission(.backup, .restore)
            )
        }
        let size =
            self.hasData ? self.assessment.databaseSize.map { Figures.decimalBytes($0.first) } : nil
        return Answer(
            .restore,
            [
                "A restore of \(size ?? "a nearly empty database") takes \(SpanText.rounded(time)), until the first write succeeds.",
                "It loses the writes since the backup.",
            ],
            command: self.hasData ? nil : self.command(adding: "--data backup.db")
        )
    }

    private var disk: Answer {
        let mishap = self.mishap(.leaderDisk, .followerDisk)
        guard !self.trials(.leaderDisk, .followerDisk).isEmpty else {
            return self.open(.disk, mishap, self.omission(.leaderDisk))
        }
        let ladders = [
            ("the leader", self.trials(.leaderDisk)), ("a follower", self.trials(.followerDisk)),
        ]
        let timeout =
            "A request times out after \(SpanText.rounded(self.course.setup.clientTimeout))."
        return Answer(.disk, ladders.map { self.limits(of: $1, on: $0) } + [timeout, mishap])
    }

    /// The lowest sync times of a ladder at which requests timed out, and at which the leader was replaced.
    private func limits(of ladder: [Trial], on role: String) -> String? {
        func time(_ trial: Trial) -> String { SpanText.rounded(trial.step.syncTime ?? 0) }
        guard let top = ladder.last else { return nil }
        let timeouts = ladder.firstIndex {
            $0.row.failedRequests.total.share >= Self.noticeableShare
        }
        let elections = ladder.firstIndex { $0.row.vacancy?.isSameTerm == false }
        guard let first = [timeouts, elections].compactMap(\.self).min() else {
            return "On \(role), syncs of \(time(top)) cause neither timeouts nor elections."
        }
        func onset(_ index: Int) -> String {
            index > 0
                ? "between \(time(ladder[index - 1])) and \(time(ladder[index]))"
                : "by \(time(ladder[0]))"
        }
        let parts = [
            first > 0 ? "syncs of \(time(ladder[first - 1])) do no harm" : nil,
            timeouts.map {
                "timeouts \($0 == elections ? "and elections " : "")begin \(onset($0))"
            },
            elections.map { $0 == timeouts ? nil : "elections begin \(onset($0))" }
                ?? "there is no election up to \(time(top))",
        ].compactMap(\.self)
        return "On \(role), \(parts.joined(separator: "; "))."
    }

    private var kubernetes: Answer {
        guard !self.course.setup.apiservers.isEmpty else {
            return Answer(
                .kubernetes,
                ["Not tested, because no request went through Kubernetes."],
                isTested: false,
                command: self.command().map { "tern import --kubernetes, then \($0)" }
            )
        }
        let (members, zones) = (self.trials(.member), self.trials(.zone))
        guard let worst = members.worstForRequests else {
            return self.open(.kubernetes, self.mishap(.member), self.omission(.member))
        }
        let zone = zones.worstForRequests.map {
            "If a zone is lost, up to \($0.failures.text) of API requests fail, and \(self.controllerGap(in: zones))."
        }
        let member =
            "If a member fails, up to \(worst.failures.text) of API requests fail, and \(self.controllerGap(in: members))."
        let single =
            self.course.setup.managerCount == 1 ? "The copy has only one controller-manager." : nil
        // Only in the stacked topology does a zone take an apiserver with it.
        let isStacked = zones.contains {
            $0.fault.hit.contains(where: self.course.setup.apiservers.contains)
        }
        let cause =
            isStacked && worst.failures.share >= Self.noticeableShare
            ? "The apiserver on its node stays up, but has no other member to use." : nil
        return Answer(.kubernetes, [member, cause, zone, single])
    }

    private func controllerGap(in trials: [Trial]) -> String {
        guard self.assessment.components.contains(where: { $0.holdsLease != nil }) else {
            return "the controllers hold no lease"
        }
        let gaps = self.assessment.controllerGaps.filter { gap in
            trials.contains {
                ($0.fault.requestedStart..<max($0.fault.requestedStart, $0.row.window.upperBound))
                    .contains(gap.time.lowerBound)
            }
        }
        return gaps.max { $0.time.count < $1.time.count }.map {
            "the controllers pause for \($0.isClosed ? "up to " : "")\($0.text)"
        }
            ?? "the controllers keep running"
    }
}
