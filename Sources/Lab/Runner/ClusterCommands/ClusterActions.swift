import Clusters
import ClusterModel
import Launchers
import Chaos
package import Faults
import Planning
import Platform
package import Supervision

/// The commands that act on a running cluster, for the terminal and for the board.
///
/// `note` gets the sentences that a terminal shows on its standard error.
package struct ClusterActions: Sendable {
    /// The faults that a command has injected or healed.
    package struct FaultResult: Sendable {
        package var records: [FaultRecord]
        package var text: String
        /// Says that a fault spares ordinary clients.
        package var scope: String?
        /// The error to end with, after the text.
        package var failure: FaultFailure?
    }

    /// The cluster after a command on members, and their rows.
    package struct MemberResult: Sendable {
        package var status: ClusterStatus
        package var text: String
    }

    let directory: ClusterDirectory
    let consent: Consent

    /// Whether the text has every probe.
    package var isVerbose = false
    /// Whether a command waits for the election that its fault causes, as suits a person but not a script.
    package var awaitsElection = false
    /// Whether the command names its cluster, which then may lose its quorum without a question.
    package var isClusterNamed = false

    package init(on directory: ClusterDirectory, consent: Consent = Consent(isGiven: false)) {
        self.directory = directory
        self.consent = consent
    }

    /// Injects a fault or runs an operation; `send` delivers the request and waits for its result.
    package func inject(
        _ request: FaultRequest,
        send: (ControlClient) async throws -> FaultRecord
    ) async throws -> FaultResult {
        // The question must show the members that the cluster has now.
        if request.fault.has(.discardsData) { try await self.directory.refresh() }
        try self.consent.require(for: request.fault, in: self.directory)
        let client = try await self.directory.runningClient()
        let watch = try await LeaderWatch(client)
        let formerWarnings = try self.sharedHostWarnings()
        let record =
            if let survivor = request.fault.survivor, self.directory.isInstalled {
                try await self.withControl { control in
                    try await Rebuild(directory: self.directory).run(
                        from: Rebuild.source(survivor, in: control.units),
                        isForced: request.fault.isForced,
                        with: control
                    )
                }
            } else {
                try await send(client)
            }
        let consequence =
            record.fault.runsToCompletion || !record.tookEffect
            ? nil
            : try? await watch.consequence(since: record.effectiveStart, patience: self.patience)
        var shown = record
        shown.fault = request.typed
        let text = FaultText.injected(
            shown,
            for: request.duration,
            consequence: consequence,
            isVerbose: self.isVerbose
        )
        let warnings = try self.sharedHostWarnings().filter { !formerWarnings.contains($0) }
        return FaultResult(
            records: [record],
            text: ([text] + warnings).joined(separator: "\n"),
            scope: try self.directory.labClientNote(on: request.fault),
            failure: FaultFailure([shown])
        )
    }

    private func sharedHostWarnings() throws -> [String] {
        try self.directory.cluster()?.sharedHostWarnings ?? []
    }

    /// Without numbers and without `all`, at most one fault may be active.
    package func heal(_ ids: [Int], all: Bool) async throws -> FaultResult {
        let client = try await self.directory.runningClient()
        let active = try await client.status().activeFaults
        if ids.isEmpty, !all {
            // What is ending already is waited for with the rest.
            let lasting = active.filter { $0.requestedEnd == nil && $0.fault.operation == nil }
            guard lasting.count < 2 else { throw ChaosError.severalActive(lasting) }
        }
        // A number that is no fault's is refused before any fault is ended.
        let known = ids.filter { id in active.contains { $0.id == id } }
        return try await self.heal(ids.filter { !known.contains($0) } + known, through: client)
    }

    package func unpause(_ targets: [String], note: (String) -> Void) async throws -> FaultResult {
        let client = try await self.directory.runningClient()
        let status = try await client.status()
        let pauses = try ActivePauses(
            holding: status.members(
                meantBy: targets,
                whoAre: .paused,
                in: self.directory.cluster()
            ),
            among: status.activeFaults,
            frozen: status.reachability.frozen,
            members: status.processes.map(\.member)
        )
        if !pauses.woken.isEmpty { try await client.send(.unpause(members: pauses.woken)) }
        pauses.notes.forEach(note)
        guard pauses.ending.isEmpty else {
            return try await self.heal(pauses.ending.map(\.id), through: client)
        }
        return FaultResult(records: [], text: try await Self.rows(pauses.woken, of: client).text)
    }

    /// An election takes up to two timeouts, and a split vote as long again.
    private var patience: Duration {
        guard self.awaitsElection, let cluster = try? self.directory.cluster() else { return .zero }
        return cluster.electionTimeout * 4 + .seconds(1)
    }

    /// Ends these faults, or all if none is given.
    private func heal(
        _ ids: [Int],
        through client: ControlClient
    ) async throws -> FaultResult {
        let watch = try await LeaderWatch(client)
        var healed: [FaultRecord] = []
        for id in ids.isEmpty ? [nil] : ids.map(Optional.some) {
            guard case .faults(let records) = try await client.send(.heal(id: id)) else {
                throw ControlError("the supervisor did not return the healed faults")
            }
            healed += records
        }
        return FaultResult(
            records: healed,
            text: FaultText.healed(
                healed,
                consequence: try? await watch.consequence(since: nil, patience: self.patience),
                isVerbose: self.isVerbose
            ),
            failure: FaultFailure(healed)
        )
    }

    static func rows(
        _ names: [String],
        of client: ControlClient
    ) async throws -> MemberResult {
        let status = try await client.status()
        return MemberResult(status: status, text: ClusterText.members(status, names))
    }
}
