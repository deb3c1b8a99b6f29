package import Launchers
import Basics
package import ClusterModel
package import Faults
import Platform

/// Injects faults into a running cluster, verifies that they take effect, and heals them.
///
/// Targets by role are resolved when the fault fires. Each fault is probed before injection (its
/// target works), while it lasts (it has its effect) and after the heal (it is gone); the record says
/// which probe failed. Faults may overlap: their link rules compose, and a member killed or paused
/// by two faults returns with the last of them. Where another fault stands in the way of a probe,
/// the probe says so and judges by what can still be seen.
///
/// `inject` gives each fault to the `FaultDriver` of its mechanism:
///
/// - `ProcessFaultDriver` kills, stops and pauses members through their launcher.
/// - `LinkFaultDriver` cuts and slows links with rules in the `LinkFabric`, whose proxies carry all traffic. A cut
///   is a `Pump` that stops delivering. Between network namespaces or hosts, `PacketFaultDriver` drops packets.
/// - The drivers in `DiskFaults` and `ClockFaults` act on the members' system calls and clocks.
///
/// Faults live in the links and processes this process owns and end with it.
package actor FaultInjector {
    private(set) var members: [FabricMember]
    /// The cluster whose capabilities decide which faults are refused.
    private(set) var cluster: ResolvedCluster?
    /// The instances of a run's programs, and the proxies of those that have any.
    private(set) var instances: [Service] = []
    private(set) var proxies: [String: InstanceLinks] = [:]
    package private(set) var apiserverLinks: APIServerLinks?
    package nonisolated let fabric: LinkFabric
    nonisolated let units: any UnitControl
    nonisolated let observation: any ClusterObservation
    nonisolated let limits: ProbeLimits
    let makeDriver: FaultDriverFactory
    /// Kinds that are recorded and probed but not done, to show that the probes notice.
    let sabotaged: Set<FaultKind>

    private var lastID = 0
    /// Whether an operation was skipped on whose result later ones may rely.
    private var hasSkippedOperation = false
    var active: [ActiveFault] = []
    private(set) var finished: [FaultRecord] = []
    private let listener: @Sendable (FaultEvent) -> Void

    /// An injector for a cluster whose members run behind `fabric`; `listener` hears each step of
    /// each fault, in order.
    package init(
        members: [FabricMember],
        fabric: LinkFabric,
        units: any UnitControl,
        observation: any ClusterObservation,
        makeDriver: @escaping FaultDriverFactory = FaultInjector.standardDriver,
        limits: ProbeLimits = ProbeLimits(),
        sabotaged: Set<FaultKind> = [],
        listener: @escaping @Sendable (FaultEvent) -> Void = { _ in }
    ) {
        self.members = members
        self.fabric = fabric
        self.units = units
        self.makeDriver = makeDriver
        self.observation = observation
        self.limits = limits
        self.sabotaged = sabotaged
        self.listener = listener
    }

    /// The kinds that a value of `TERN_SABOTAGE` names, such as `cut,kill`; unknown words are an
    /// error, lest a test of a probe test nothing.
    package static func sabotage(parsing text: String?) throws(ChaosError) -> Set<FaultKind> {
        var kinds: Set<FaultKind> = []
        for word in (text ?? "").split(separator: ",") {
            guard let kind = FaultKind(rawValue: String(word)) else {
                throw ChaosError(.unusable, "reading TERN_SABOTAGE", "\(word) is not a fault kind")
            }
            kinds.insert(kind)
        }
        return kinds
    }

    /// Adopts a changed roster.
    package func follow(_ members: [FabricMember], of cluster: ResolvedCluster) {
        (self.members, self.cluster) = (members, cluster)
    }

    package func add(instance: Service, proxies: InstanceLinks?) {
        self.instances.append(instance)
        self.proxies[instance.name] = proxies
    }

    /// The one instance that has a key's lease, or else the one whose transaction has made its revision.
    ///
    /// A restore repeats revisions, so only those since a time of the monotonic clock count.
    package func writer(lease: Int64, revision: Int64, since: Int64) async -> String? {
        for (finding, earliest) in [
            (ResponseReader.Finding.lease(lease), .min), (.revision(revision), since),
        ] {
            var names: [String] = []
            for (name, links) in self.proxies {
                if let time = await links.time(of: finding), time >= earliest { names.append(name) }
            }
            if names.count == 1 { return names[0] }
        }
        return nil
    }

    package func add(_ links: APIServerLinks) { self.apiserverLinks = links }

    /// Every fault so far, by number.
    package var records: [FaultRecord] {
        (self.finished + self.active.map(\.record)).sorted { $0.id < $1.id }
    }

    /// The faults that are not healed, by number.
    package var activeRecords: [FaultRecord] { self.active.map(\.record) }

    /// Whether a fault is active that will end by itself.
    package var hasTimedFault: Bool { self.active.contains { $0.duration != nil } }

    /// Injects a fault, and returns once its probes show whether it took effect.
    ///
    /// - Parameters:
    ///   - fault: What to do, with targets by role.
    ///   - seed: What `@any` and the like draw from.
    ///   - duration: How long it lasts, counted from when it is in force; nil until `heal`.
    ///   - hold: Whether a killed member stays down until the fault is healed; when nil, it does if
    ///     a duration is given, and otherwise returns as its unit says.
    ///   - patience: How long to wait if the cluster is not ready for the fault.
    ///   - since: The start of the fault, if the caller has already done a part of it.
    ///   - holder: The instance that `@holder` stands for.
    ///   - origin: Why it is injected.
    ///   - isOptional: Whether a fault that cannot apply throws `FaultSkipped`.
    /// - Returns: The record, complete for instant faults and those that run to completion, else without its end.
    /// - Throws: `ChaosError` or a launcher's error when the fault makes no sense for this cluster
    ///   or could not be done; only what cannot be undone stays on record.
    package func inject(
        _ fault: Fault,
        seed: UInt64,
        for duration: Duration? = nil,
        hold: Bool? = nil,
        patience: Duration = .zero,
        since: Int64? = nil,
        holder: String? = nil,
        origin: FaultOrigin = .request,
        isOptional: Bool = false
    ) async throws -> FaultRecord {
        let (driver, action, requested): (any FaultDriver, FaultAction, Int64)
        do {
            (driver, action, requested) = try await self.prepare(
                fault,
                seed: seed,
                patience: patience,
                holder: holder,
                origin: origin,
                isOptional: isOptional
            )
        } catch  where isOptional {
            let isOperation = fault.operation != nil
            guard
                let skipped = FaultSkipped(
                    after: error,
                    followsSkippedOperation: isOperation && self.hasSkippedOperation
                )
            else { throw error }
            if isOperation, !fault.has(.maintenance) { self.hasSkippedOperation = true }
            throw skipped
        }
        self.lastID += 1
        var record = FaultRecord(
            id: self.lastID,
            fault: fault,
            resolved: action.resolved,
            requestedStart: since ?? requested
        )
        record.seed = seed
        record.isOptional = isOptional ? true : nil
        self.active.append(
            ActiveFault(
                record: record,
                action: action,
                driver: driver,
                seed: seed,
                duration: duration,
                holdsDown: hold ?? (duration != nil),
                origin: origin
            )
        )
        self.tell(.fired, record)
        // In a task of its own, so that a cancelled caller leaves no fault half done.
        try await Task {
            do {
                try await self.carryOut(record.id)
            } catch {
                await self.abandon(record.id, after: error)
                throw error
            }
        }.value
        if fault.runsToCompletion {
            await Task { await self.wait(for: record.id) { _ in true } }.value
        }
        return self.record(record.id)
    }

    private func carryOut(_ id: Int) async throws {
        await self.probe(id, .before)
        if let fault = self.fault(id), !self.sabotaged.contains(fault.record.fault.kind) {
            try await fault.driver.apply(fault)
        }
        let applied = MonotonicClock.now()
        let start = await self.fault(id)?.driver.effectiveStart() ?? applied
        self.update(id) { $0.record.effectiveStart = start }
        self.scheduleEnd(id, since: start)
        await self.probe(id, .during)
        self.update(id) { $0.isProbed = true }
        guard let fault = self.fault(id) else { return }
        if fault.record.fault.isInstant {
            await self.heal(id)
        } else {
            self.tell(fault.record.outcome == .effective ? .tookEffect : .failed, fault.record)
        }
    }

    private func probe(_ id: Int, _ phase: ProbeResult.Phase) async {
        guard let fault = self.fault(id) else { return }
        self.note(id, await fault.driver.probe(fault, phase))
    }

    /// Heals a fault when its duration is over or its driver says so, unless a heal comes first.
    private func scheduleEnd(_ id: Int, since start: Int64) {
        guard let fault = self.fault(id) else { return }
        let expiry = Task { [weak self] in
            if let duration = fault.duration {
                let rest = duration - .nanoseconds(MonotonicClock.now() - start)
                guard (try? await Task.sleep(for: max(.zero, rest))) != nil else { return }
            } else {
                guard (try? await fault.driver.awaitEnd(of: fault)) == true else { return }
            }
            await self?.heal(id)
        }
        self.update(id) { $0.expiry = expiry }
    }

    /// Takes back whatever of a fault was done before it failed.
    private func abandon(_ id: Int, after cause: any Error) async {
        guard let fault = self.fault(id) else { return }
        fault.expiry?.cancel()
        self.update(id) { $0.isUndone = true }
        self.noteSparedDisk(by: id)
        // An operation cannot be undone, and may have left a member down.
        guard !fault.isOperation || fault.struck.isEmpty else {
            return await self.conclude(id, failure: "\(cause)")
        }
        if fault.disruptsRunningMembers {
            let now = MonotonicClock.now()
            self.update(id) {
                $0.record.effectiveStart = now
                $0.record.requestedEnd = now
                $0.record.effectiveEnd = now
            }
            let result = ProbeResult(
                phase: .during,
                name: ProbeResult.resultName,
                passed: false,
                detail: "\(cause)"
            )
            self.note(id, [result])
            return await self.conclude(id, failure: nil)
        }
        do {
            try await fault.driver.undo(fault)
            self.active.removeAll { $0.id == id }
        } catch {
            // What is left of it stays on record, so that the store is not blamed for it.
            await self.conclude(id, failure: "\(error)")
        }
    }

    /// Ends a fault and returns its record once it is known whether it is gone; nil when no fault
    /// of that number is active.
    ///
    /// One that is ending already is waited for.
    @discardableResult
    package func heal(_ id: Int) async -> FaultRecord? {
        await self.end([id]).first
    }

    /// Ends every fault, then looks whether they are all gone, also those that were ending already.
    ///
    /// An operation in progress is left alone: it may be waiting for this heal.
    @discardableResult
    package func healAll() async -> [FaultRecord] {
        await self.end(self.active.filter { !$0.isOperation }.map(\.id))
    }

    /// Ends the faults on these members and on their links.
    package func healAll(affecting members: [String]) async {
        let faults = self.active.filter { fault in
            let ends = fault.action.links.flatMap { ["\($0.source)", "\($0.target)"] }
            return !fault.isOperation
                && (fault.action.members + ends).contains(where: members.contains)
        }
        _ = await self.end(faults.map(\.id))
    }

    func wait(for id: Int, while isBusy: (ActiveFault) -> Bool) async {
        while let fault = self.fault(id), isBusy(fault) {
            try? await Task.sleep(for: .milliseconds(2))
        }
    }

    /// Ends faults in a task of its own, so that a cancelled caller leaves none half healed.
    private func end(_ ids: [Int]) async -> [FaultRecord] {
        await Task { await self.undoAndProbe(ids) }.value
    }

    /// Undoes all of them before it probes any, so that none stands in another's way.
    private func undoAndProbe(_ ids: [Int]) async -> [FaultRecord] {
        let wanted = ids.filter { self.fault($0) != nil }
        // The probes must first show whether it took effect.
        for id in wanted { await self.wait(for: id) { !$0.isProbed } }
        let requested = MonotonicClock.now()
        await self.recheck(wanted)
        let own = wanted.filter { self.fault($0)?.isUndone == false }
        var failures: [Int: String] = [:]
        for id in own {
            self.update(id) { fault in
                fault.record.requestedEnd = requested
                fault.isUndone = true
                fault.expiry?.cancel()
            }
        }
        let last = own.filter { self.fault($0)?.record.fault.has(.healsLast) == true }
        for id in own.filter({ !last.contains($0) }) + last {
            guard let fault = self.fault(id) else { continue }
            do { try await fault.driver.undo(fault) } catch { failures[id] = "\(error)" }
            self.update(id) { $0.record.effectiveEnd = MonotonicClock.now() }
        }
        for id in own { await self.conclude(id, failure: failures[id]) }
        for id in wanted { await self.wait(for: id) { _ in true } }
        return self.finished.filter { wanted.contains($0.id) }.sorted { $0.id < $1.id }
    }

    private func conclude(_ id: Int, failure: String?) async {
        if let failure {
            let name = ProbeResult.undoName
            self.note(id, [ProbeResult(phase: .after, name: name, passed: false, detail: failure)])
        } else {
            await self.probe(id, .after)
        }
        guard var record = self.fault(id)?.record else { return }
        if record.outcome == .ineffective {
            // With its default election timeout, etcd has a leader again after 2 s.
            let failover = self.cluster?.promises?.failoverTime ?? .seconds(2)
            record.excuseFailure(by: self.records, recovery: failover.nanoseconds)
        }
        self.active.removeAll { $0.id == id }
        self.finished.append(record)
        self.tell(record.outcome == .effective ? .healed : .failed, record)
        self.probeUnverifiedLinks()
    }

    // State, by number, because every wait may have changed it.

    func fault(_ id: Int) -> ActiveFault? { self.active.first { $0.id == id } }

    func update(_ id: Int, _ change: (inout ActiveFault) -> Void) {
        guard let index = self.active.firstIndex(where: { $0.id == id }) else { return }
        change(&self.active[index])
    }

    /// Records that `old-disk` begins to put the copy in place.
    package func noteRevert(by id: Int) {
        self.update(id) { $0.record.revertedAt = MonotonicClock.now() }
        self.noteDiskChange(by: id)
    }

    /// Records that an operation begins to damage, empty or revert its member's disk.
    package func noteDiskChange(by id: Int) {
        self.update(id) { $0.hasChangedDisk = true }
    }

    /// Marks the member of such an operation as spared if its disk is intact.
    package func noteSparedDisk(by id: Int) {
        guard let fault = self.fault(id), fault.record.fault.kind.damagesDisk,
            !fault.hasChangedDisk, fault.record.spared.isEmpty
        else { return }
        // With older damage, the member may still refuse to start, and then be replaced.
        let before = fault.record.requestedStart - 1
        let intact = fault.action.members.filter { !self.records.haveDamaged($0, at: before) }
        self.note(id, intact.map { .spared($0, "was left unchanged") })
    }

    func note(_ id: Int, _ probes: [ProbeResult]) {
        self.update(id) { fault in
            fault.record.probes += probes
            fault.record.outcome = FaultRecord.outcome(of: fault.record.probes)
        }
    }

    private func record(_ id: Int) -> FaultRecord {
        guard let record = self.records.first(where: { $0.id == id }) else {
            preconditionFailure("fault \(id) of \(self.lastID) has no record")
        }
        return record
    }

    private func tell(_ phase: FaultPhase, _ record: FaultRecord) {
        self.listener(FaultEvent(phase: phase, record: record))
    }
}
