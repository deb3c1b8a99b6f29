package import Faults

/// Applies, probes and undoes one fault of one class.
///
/// The injector decides when, and keeps the record.
package protocol FaultDriver: Sendable {
    /// The targets that the fault really affects, if these differ from the requested ones.
    func widen(_ action: FaultAction) async -> FaultAction

    /// Throws if the cluster's state does not allow the fault; `FaultNotReady` if it may be possible later.
    func check(_ fault: Fault, _ action: FaultAction) async throws

    /// Learns why the fault is injected, before the first check.
    func note(_ origin: FaultOrigin) async

    /// Injects the fault. If this throws, `undo` follows.
    func apply(_ fault: ActiveFault) async throws

    /// The time at which the fault took effect; nil for the end of `apply`.
    func effectiveStart() async -> Int64?

    /// Observes the cluster: it works before the fault, is affected during it, and works again after it.
    func probe(_ fault: ActiveFault, _ phase: ProbeResult.Phase) async -> [ProbeResult]

    /// What the fault has done by the time of its heal; these results replace probes that were prevented.
    func review(_ fault: ActiveFault) async -> [ProbeResult]

    /// Verifies the fault again just before its heal, and returns the evidence that it has ended early.
    ///
    /// It reads state and waits for no timeout, so that a sound fault lasts no longer than planned.
    func recheck(_ fault: ActiveFault) async -> [String]

    /// Waits for a fault without a duration to end by itself; false if only a heal ends it.
    func awaitEnd(of fault: ActiveFault) async throws -> Bool

    func undo(_ fault: ActiveFault) async throws
}

extension FaultDriver {
    package func widen(_ action: FaultAction) async -> FaultAction { action }

    package func note(_ origin: FaultOrigin) async {}

    package func effectiveStart() async -> Int64? { nil }

    package func review(_ fault: ActiveFault) async -> [ProbeResult] { [] }
}

/// Makes the driver for a fault; nil if the cluster has none.
package typealias FaultDriverFactory = @Sendable (Fault, FaultInjector) -> (any FaultDriver)?

extension FaultInjector {
    /// The driver of a fault that needs nothing but units and proxies; the supervisor makes the others.
    @Sendable package static func standardDriver(
        of fault: Fault,
        _ injector: FaultInjector
    ) -> (any FaultDriver)? {
        switch fault.mechanism {
        case .process: ProcessFaultDriver(fault, injector: injector)
        case .link: LinkFaultDriver(fault, injector: injector)
        case .powerLoss: PowerLossDriver(injector: injector)
        case .clock: ClockFaultDriver(fault, injector: injector)
        case .cpu: SlowCPUDriver(fault, injector: injector)
        case .crashPoint, .snapshotIsolation, .disk, .thread, .quota, .certificate, .operation: nil
        }
    }
}

extension Array where Element: Sendable {
    /// Probes all elements concurrently, and returns the results in their order.
    package func probeEach(
        _ probe: @escaping @Sendable (Element) async -> [ProbeResult]
    ) async -> [ProbeResult] {
        await withTaskGroup(of: (Int, [ProbeResult]).self) { group in
            for (index, element) in self.enumerated() {
                group.addTask { (index, await probe(element)) }
            }
            var results: [Int: [ProbeResult]] = [:]
            for await (index, found) in group { results[index] = found }
            return self.indices.flatMap { results[$0] ?? [] }
        }
    }
}
