import ClusterModel
import Faults
import Histories
import LabEvents
import TerminalText
import Timelines
import Verdicts

extension ReviewEvidence {
    /// The share of failed requests that maintenance may cause.
    static let noticeableShare = 0.01
    /// The shortest time to which the failed requests of the maintenance of one member are related.
    ///
    /// Any restart fails the requests in flight, so over its own length a faster one would look worse.
    private static let memberTimeMin: Int64 = 10_000_000_000
    static let diskTopics: [AssessedStep.Topic] = [.leaderDisk, .followerDisk, .allDisks]

    var answers: [Answer] {
        self.rules.drafts(from: self).map(self.answer(from:))
    }

    private var isDataIntact: Bool {
        !self.isViolated && self.doubtOfChecks(onDataOnly: true) == nil
            && self.evaluation.missingWrites?.total == 0
    }

    var dataDraft: AnswerDraft {
        // A late lab can spoil single failures, so the answer needs only one of them beside the power loss.
        let hasPowerLoss = !self.trials(.power).isEmpty
        var draft = AnswerDraft(.data, needing: hasPowerLoss ? [.power] : [.member, .power])
        if self.setup.skipsSyncs {
            draft.objections.append(
                "With unsafe-no-fsync the members never sync, so a power loss can lose acknowledged writes."
            )
        }
        let violated = self.evaluation.results.first {
            $0.status == .violated && self.dataChecks.contains($0.name)
        }
        if let lost = self.evaluation.missingWrites, lost.total > 0 {
            draft.objections.append(
                "This run lost \(lost.words)."
            )
        } else {
            draft.objections.append(violated?.statement)
        }
        self.rules.judgeData(self, in: &draft)
        if self.isDataIntact { draft.doubts += [self.doubtOfFailover, self.doubtOfPowerLoss] }
        if self.trials(.member).isEmpty {
            draft.doubts.append("No failure of a member was tested.")
        }
        if self.isDataIntact {
            let count = Figures.count(self.analysis.workloadWrites)
            let power = hasPowerLoss ? ", not even a power loss of all members" : ""
            draft.figures = [
                "No failure in this run lost an acknowledged write (\(count) checked)\(power)."
            ]
        }
        return draft
    }

    var failuresDraft: AnswerDraft {
        var draft = AnswerDraft(.failures, needing: [.member, .zone])
        draft.objections = [self.probeObstacle, self.objectionToRestarts]
        draft.doubts = [self.doubtOfProbes]
        if let lack = self.analysis.lackOfTolerance {
            draft.objections += [lack, "All writes stop until the failed member is back."]
            return draft
        }
        if self.cluster.container.livenessProbe?.check == Container.Probe.readAll {
            draft.objections.append("While one member is down, the liveness probe fails on all.")
        }
        let members = self.trials(.member)
        draft.doubts.append(self.lastingOutage(among: self.trials(.member, .zone)))
        draft.figures = [self.pause(in: .member).map { "If a member fails, \($0)." }]
        if let worst = members.worstForRequests, worst.failures.share > Self.noticeableShare {
            draft.figures.append(
                "Until a member is back, up to \(worst.failures.text) of requests fail (\"\(worst.step.title)\")."
            )
        }
        let critical = self.analysis.criticalZones.map(\.name)
        if self.setup.zones.isEmpty {
            draft.doubts += [
                "The loss of a zone was not tested, because the cluster file has no zones."
            ]
            draft.command = self.command().map {
                "add \"zones: {names: [a, b, c]}\" to the cluster file, then \($0)"
            }
        } else if !critical.isEmpty {
            draft.objections.append(
                "If zone \(critical.joined(separator: " or ")) is lost, all writes stop until it is back."
            )
        } else if self.trials(.zone).contains(where: { $0.fault.fault.has(.interruptsWrites) }) {
            draft.doubts += ["The run killed the members of each zone, but a lost zone is silent."]
        } else {
            draft.figures.append(self.pause(in: .zone).map { "If a zone is lost, \($0)." })
        }
        if self.isDataIntact, !members.isEmpty { draft.remarks = ["No write was lost."] }
        return draft
    }

    /// The longest write outage on a topic; nil without a complete step, or if a step leaves no bound.
    private func pause(in topic: AssessedStep.Topic) -> String? {
        let trials = self.trials(topic)
        let hasFailure = self.attempts([topic]).contains(where: \.hasFailed)
        let isUnbounded =
            [.member, .zone].contains(topic) && self.lastingOutage(among: trials) != nil
        guard !trials.isEmpty, !hasFailure, !isUnbounded else { return nil }
        return trials.pause(beside: self.setup.clientTimeout)
    }

    var maintenanceDraft: AnswerDraft {
        var draft = AnswerDraft(.maintenance, needing: [.restart, .defrag, .replace])
        draft.objections = [self.probeObstacle, self.objectionToRestarts]
        draft.doubts = [self.doubtOfProbes]
        if self.analysis.lackOfTolerance != nil {
            let effect =
                self.analysis.timeline.hasQuorums ? "loses the quorum" : "stops the service"
            draft.objections.append("Every restart \(effect).")
        }
        self.limitOutages(of: self.trials(.restart, .defrag, .replace), in: &draft)
        let procedures: [(AssessedStep.Topic, String)] = [
            (.restart, "a rolling restart"), (.defrag, "a defragmentation"),
            (.replace, self.hasLeader ? "a follower's replacement" : "a member's replacement"),
        ]
        for (topic, name) in procedures {
            if self.failedRequests(in: topic).share > Self.noticeableShare {
                let limit = Figures.fixed(100 * Self.noticeableShare, 0)
                let excess = "Over \(limit)% of requests fail in \(name)"
                if self.analysis.history.subject.hasEtcdRetries {
                    draft.exceededLimits.append("\(excess).")
                } else {
                    draft.doubts.append("\(excess), unless your application repeats them.")
                }
            }
            draft.figures.append(self.cost(of: topic).map { "In \(name), \($0)." })
        }
        return draft
    }

    /// The failed requests of all maintenance steps on a topic.
    private func failedRequests(in topic: AssessedStep.Topic) -> RequestCount {
        self.trials(topic).map { trial -> RequestCount in
            var failures = trial.failures
            let members = Int64(max(1, trial.fault.resolved.count))
            failures.time = max(failures.time ?? 0, members * Self.memberTimeMin)
            return failures
        }.sum
    }

    /// The longest write outage of the maintenance on a topic, and its failed requests if there are any.
    private func cost(of topic: AssessedStep.Topic) -> String? {
        guard let pause = self.pause(in: topic) else { return nil }
        let failures = self.failedRequests(in: topic)
        guard failures.failed > 0, let time = failures.time else { return pause }
        let measured = self.trials(topic).map(\.failures).sum
        let length = measured.time ?? 0
        let spread =
            length < time ? " (\(failures.text) if spread over \(SpanText.rounded(time)))" : ""
        return
            "\(pause), and \(measured.text) of requests fail for \(SpanText.rounded(length))\(spread)"
    }

    /// Objects to outages above the clients' timeout, or doubts them if the measurement may explain the excess.
    private func limitOutages(of trials: [Trial], in draft: inout AnswerDraft) {
        let timeout = self.setup.clientTimeout
        let limit = "the clients' timeout of \(SpanText.rounded(timeout))"
        let kinds = [
            ("Writes", trials.compactMap(\.outage)), ("Reads", trials.compactMap(\.readOutage)),
        ]
        for (requests, outages) in kinds {
            // A client's timeout also runs while there is no quorum.
            let results = outages.map { $0.wholeBounds.status(under: timeout) }
            if results.contains(.violated) {
                draft.exceededLimits.append("\(requests) stop for longer than \(limit).")
            } else if results.contains(.inconclusive) {
                draft.doubts.append("\(requests) may stop for longer than \(limit).")
            }
        }
        if !draft.exceededLimits.isEmpty { draft.figures.append(self.worstStep(among: trials)) }
    }

    /// Names the step with the longest outage, and a shutdown that took much of that time.
    private func worstStep(among trials: [Trial]) -> String? {
        let outages = trials.flatMap { trial in
            [trial.outage, trial.readOutage].compactMap(\.self).map { (trial, $0) }
        }
        guard let (trial, outage) = outages.max(by: { $0.1.time.count < $1.1.time.count }) else {
            return nil
        }
        let shutdowns = trial.fault.resolved.flatMap { member in
            self.analysis.timeline.stops[member, default: []]
                .filter {
                    $0.upperBound < .max
                        && 2 * $0.clamped(to: outage.time).count > outage.time.count
                }
                .map { ", where \(member) took \(SpanText.rounded(Int64($0.count))) to shut down" }
        }
        return "The longest outage is in the step \"\(trial.step.title)\"\(shutdowns.first ?? "")."
    }

    var remarkOnRecords: String? {
        self.faultyRecords.map {
            "The snapshot shows \($0). Such records can break an upgrade to etcd 3.6."
        }
    }

    var upgradeDraft: AnswerDraft {
        var draft = AnswerDraft(.upgrade, needing: [.upgrade, .downgrade])
        guard self.overview.steps.contains(where: { $0.topic == .upgrade }) else {
            draft.obstacle = "no release was given"
            draft.remarks = [self.remarkOnRecords]
            draft.command = self.command(adding: "--upgrade-to VERSION")
            return draft
        }
        self.rules.judgeUpgrade(self, in: &draft)
        self.limitOutages(of: self.trials(.upgrade, .downgrade), in: &draft)
        guard let trial = self.trials(.upgrade).first else { return draft }
        let knowsReleases = self.analysis.history.hasEtcdAPI
        let stores = knowsReleases ? self.analysis.timeline.stores(during: trial.row.window) : []
        let route = stores.isEmpty ? "" : " from \(stores.joined(separator: " to "))"
        draft.figures += [
            self.cost(of: .upgrade).map { "In the copy's upgrade\(route), \($0)." },
            self.cost(of: .downgrade).map { "On the way back, \($0)." },
        ]
        guard self.isDataIntact else { return draft }
        let hasReturned = !self.trials(.downgrade).isEmpty
        let isComplete = self.attempts([.upgrade, .downgrade]).allSatisfy(\.isComplete)
        let isOnlySlow =
            !draft.exceededLimits.isEmpty
            && (draft.objections + draft.doubts).allSatisfy { $0 == nil }
        draft.remarks = [
            hasReturned && isComplete && isOnlySlow
                ? "Both the upgrade and the downgrade worked." : nil,
            "No write was lost.",
        ]
        return draft
    }

    var restoreDraft: AnswerDraft {
        var draft = AnswerDraft(.restore, needing: [.backup, .restore])
        guard !self.trials(.restore).isEmpty else { return draft }
        guard let outcome = self.evaluation.restores.first, let time = outcome.timeToResume else {
            draft.doubts = ["No write succeeded after the restore."]
            return draft
        }
        let size =
            self.hasData ? self.overview.databaseSize.map { Figures.decimalBytes($0.first) } : nil
        draft.figures = [
            "A restore of \(size ?? "a nearly empty database") takes \(SpanText.rounded(time)), until the first write succeeds.",
            self.startTime(within: time), self.readTime(within: time), self.loss(in: outcome),
        ]
        draft.command = self.hasData ? nil : self.command(adding: "--data backup.db")
        return draft
    }

    /// The part of a restore after the files are in place, if that is most of it.
    private func startTime(within time: Int64) -> String? {
        guard let fault = self.trials(.restore).first?.fault else { return nil }
        let end = fault.requestedStart + time
        let starts = fault.resolved.flatMap {
            self.analysis.timeline.starts(of: $0, in: fault.requestedStart..<end)
        }
        guard let start = starts.min(), 2 * (end - start) > time else { return nil }
        return
            "Of that, \(SpanText.rounded(end - start)) passes after the first member is started again."
    }

    /// The part of a restore in which the lab read the new files, if that is over a tenth of it.
    private func readTime(within time: Int64) -> String? {
        guard let start = self.trials(.restore).first?.fault.requestedStart else { return nil }
        let read = self.analysis.startDelays.parts(of: start..<start + time).length
        guard read > time / 10 else { return nil }
        return
            "The restore would be up to \(SpanText.rounded(read)) shorter without the lab's reading of the files."
    }

    private func loss(in outcome: RestoreOutcome) -> String {
        guard let period = self.analysis.history[.backupPeriod].flatMap({ Int64($0) }), period > 0
        else {
            return "It loses the writes since the backup."
        }
        var lost = Figures.quantity(outcome.lostWrites.count, "acknowledged write")
        if let time = outcome.lostTime, time > 0 {
            lost = "\(SpanText.seconds(time)) s of writes (\(lost))"
        }
        let every = SpanText.whole(.nanoseconds(period))
        // The measured loss depends on the pause between two steps, so the period comes first.
        return "With a backup every \(every), it can lose \(every) of writes, and more if backups"
            + " are slow or fail. This test took an extra backup just before, and lost \(lost)."
    }

    var kubernetesDraft: AnswerDraft {
        var draft = AnswerDraft(.kubernetes, needing: [.member, .zone])
        guard !self.setup.apiservers.isEmpty else {
            draft.obstacle = "no request went through Kubernetes"
            draft.command = self.command().map { "tern import --kubernetes, then \($0)" }
            return draft
        }
        let members = self.trials(.member)
        let zones = self.trials(.zone)
        guard let worst = members.worstForRequests else { return draft }
        let requests = self.setup.isBalanced ? "requests through the endpoint" : "API requests"
        let zone = zones.worstForRequests.map {
            "If a zone is lost, up to \($0.failures.text) of \(requests) fail, and \(self.controllerGap(in: zones))."
        }
        let member =
            "If a member fails, up to \(worst.failures.text) of \(requests) fail, and \(self.controllerGap(in: members))."
        // Only in the stacked topology does a zone take an apiserver with it.
        let isStacked = zones.contains {
            $0.fault.hit.contains(where: self.setup.apiservers.contains)
        }
        let cause =
            isStacked && worst.failures.share >= Self.noticeableShare
            ? "The apiserver on its node stays up, but has no other member to use." : nil
        draft.figures = [
            member, cause, self.endpointReaction(to: worst), zone, self.remarkOnConnections,
        ]
        if self.setup.managerCount == 1 {
            draft.remarks = ["The copy has only one controller-manager."]
        }
        return draft
    }

    private func controllerGap(in trials: [Trial]) -> String {
        guard self.overview.components.contains(where: { $0.holdsLease != nil }) else {
            return "the controllers hold no lease"
        }
        let leaseDuration = self.setup.controllerLease?.duration ?? 0
        let freezes = ControllerGap.ofFreezes(in: self.overview, leaseDuration: leaseDuration)
        let losses = self.overview.components.flatMap(\.changes)
            .filter { $0.change == .lostLease }.map(\.time)
        let gaps = (self.overview.controllerGaps + freezes).compactMap { gap -> ControllerGap? in
            let start = gap.time.lowerBound
            let trial = trials.last {
                $0.fault.requestedStart <= start && start < $0.row.window.upperBound
            }
            guard let trial else { return nil }
            guard gap.isClosed, losses.contains(start) else { return gap }
            // It gives up its lease only after it could not write for most of the lease's duration.
            let firstFailure = max(trial.fault.requestedStart, start - leaseDuration)
            return ControllerGap(time: firstFailure..<gap.time.upperBound, isClosed: gap.isClosed)
        }
        return gaps.max { $0.time.count < $1.time.count }.map {
            "the controllers pause for \($0.isClosed ? "up to " : "")\($0.text)"
        }
            ?? "the controllers keep running"
    }
}
