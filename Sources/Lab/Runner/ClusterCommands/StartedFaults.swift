import Launchers
import Faults
import LabPlatform
package import Supervision

/// The faults that held members down which somebody starts by hand, and what becomes of them.
package struct StartedFaults: Sendable {
    /// A fault learns within a twentieth of a second that its members are back.
    private static let patience = Duration.seconds(1)
    private let before: [FaultRecord]

    /// The faults in force that hold any of these members down, before they are started; all
    /// members when none is named.
    package init(_ status: ClusterStatus, holding members: [String]) {
        self.before = status.activeFaults.filter { fault in
            fault.fault.keepsDown && fault.requestedEnd == nil
                && (members.isEmpty || fault.resolved.contains(where: members.contains))
        }
    }

    /// One sentence a fault, after the start; asks the supervisor until it is settled.
    package func sentences(from client: ControlClient) async throws -> [String] {
        guard !self.before.isEmpty else { return [] }
        try await pollUntil(within: Self.patience) {
            self.remaining(try await client.status()).isEmpty
        }
        return self.sentences(try await client.status())
    }

    private func remaining(_ status: ClusterStatus) -> [FaultRecord] {
        self.before.filter { fault in
            status.activeFaults.contains { $0.id == fault.id && $0.requestedEnd == nil }
        }
    }

    func sentences(_ status: ClusterStatus) -> [String] {
        let remaining = Set(self.remaining(status).map(\.id))
        return self.before.map { fault in
            let title = "fault \(fault.id) (\(fault.fault))"
            guard remaining.contains(fault.id) else { return "note: this heals \(title)" }
            let down = fault.resolved.filter { status[$0]?.process.state.hasProcess == false }
            return down.isEmpty
                ? "note: \(title) no longer keeps any member down; end it with tern heal \(fault.id)"
                : "note: \(title) still keeps \(down.joined(separator: ", ")) down; end it with"
                    + " tern heal \(fault.id)"
        }
    }
}
