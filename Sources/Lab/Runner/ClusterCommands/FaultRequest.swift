package import Faults
import Planning
import Platform
package import Supervision

/// A request to a supervisor for a fault or an operation.
package struct FaultRequest: Sendable {
    /// The fault with absolute paths, because the supervisor has another working directory.
    package let fault: Fault
    /// The same fault with its paths as they were typed, which texts show.
    package let typed: Fault
    let duration: Int64?
    private let seed: UInt64

    /// `duration` is the text of `--for`; without a seed it draws one.
    package init(_ typed: Fault, for duration: String?, seed: UInt64?) throws {
        self.fault = try typed.mappingPaths(Files.absolute)
        self.typed = typed
        self.duration = try duration.map { try SpanText.parse($0) }
        self.seed = seed ?? .random(in: 0...9_999)
        guard self.duration != 0 else {
            throw ControlError(
                "--for \(duration ?? ""): the duration must be greater than zero",
                exitCode: 64
            )
        }
    }

    /// Returns when the fault has been probed, or the operation is complete.
    package func answer(of client: ControlClient) async throws -> FaultRecord {
        let request = ControlRequest.inject(
            fault: self.fault,
            forMilliseconds: self.duration.map { Int(max(1, $0 / 1_000_000)) },
            seed: self.seed
        )
        guard case .fault(let record) = try await self.send(request, to: client) else {
            throw ControlError("the supervisor did not return the fault")
        }
        return record
    }

    /// The steps of an operation that passes its checks, and the members that it concerns.
    func plan(of client: ControlClient) async throws -> ([PlannedStep], members: [String]) {
        let request = ControlRequest.plan(fault: self.fault, seed: self.seed)
        guard case .plan(let steps, let members) = try await self.send(request, to: client) else {
            throw ControlError("the supervisor did not return the plan")
        }
        return (steps, members)
    }

    private func send(
        _ request: ControlRequest,
        to client: ControlClient
    ) async throws -> ControlResponse {
        do { return try await client.send(request) } catch let error as ControlError {
            let sentence = error.description.replacing("\(self.fault)", with: "\(self.typed)")
            throw ControlError(sentence, exitCode: error.exitCode)
        }
    }
}
