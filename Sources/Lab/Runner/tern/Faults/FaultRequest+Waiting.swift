import ClusterCommands
import Faults
import Platform
import Supervision

extension FaultRequest {
    private enum Event: Sendable {
        /// The supervisor's checks have passed.
        case accepted
        case answered(FaultRecord)
        case interrupted
    }

    /// Ctrl-C ends only the wait for an operation, because the supervisor runs it.
    func send(to client: ControlClient, of cluster: String) async throws -> FaultRecord {
        guard self.fault.runsToCompletion || self.fault.has(.fillsQuota) else {
            return try await self.answer(of: client)
        }
        let (events, sink) = AsyncThrowingStream.makeStream(of: Event.self)
        for number in [Signals.interrupt, Signals.terminate] {
            try Signals.handle(number) { _ in sink.yield(.interrupted) }
        }
        let begun = MonotonicClock.now()
        let answer = Task {
            do {
                sink.yield(.answered(try await self.answer(of: client)))
            } catch {
                sink.finish(throwing: error)
            }
        }
        let acceptance = Task {
            try await self.awaitAcceptance(by: client, since: begun)
            sink.yield(.accepted)
            var shown: String?
            while true {
                try await Task.sleep(for: .seconds(3))
                guard let progress = try await client.status().progress, progress != shown,
                    Terminal.isErrorOutput
                else { continue }
                shown = progress
                note("  \(progress)")
            }
        }
        defer {
            answer.cancel()
            acceptance.cancel()
        }
        var isAccepted = false
        for try await event in events {
            switch event {
            case .accepted:
                isAccepted = true
                if Terminal.isErrorOutput { note("in progress: \(self.typed)") }
            case .answered(let record): return record
            case .interrupted:
                // A terminal shows ^C at the start of the line.
                if Terminal.isErrorOutput { note("") }
                throw ControlError(
                    "interrupted, but \(self.typed) \(isAccepted ? "continues" : "may continue") in"
                        + " the background; follow it with tern status \(cluster)",
                    exitCode: 130
                )
            }
        }
        throw CancellationError()
    }

    private func awaitAcceptance(by client: ControlClient, since begun: Int64) async throws {
        while true {
            try await Task.sleep(for: .milliseconds(100))
            guard case .faults(let records) = try await client.send(.faults) else { continue }
            if records.contains(where: { $0.fault == self.fault && $0.requestedStart >= begun }) {
                return
            }
        }
    }
}
