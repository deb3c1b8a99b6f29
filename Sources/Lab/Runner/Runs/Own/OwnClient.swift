import Experiments
import Histories
import LabEvents
import LabPlatform
import Workloads

/// The lab's own client of one member, in a run with a user-defined workload.
///
/// Any of the user's requests may change the data, so all are recorded.
struct OwnClient: Sendable {
    let name: String
    private let client: LoadClient

    var member: Int16 { self.client.member }
    private var recorder: RunRecorder { self.client.recorder }

    init(of name: String, through store: LoadConnection, session: RunSession) {
        self.name = name
        self.client = LoadClient(
            number: Int(History.firstFinalReadProcess),
            clients: 1,
            member: session.recorder.inspect { Int16($0.members.firstIndex(of: name) ?? -1) },
            store: store,
            users: [:],
            recorder: session.recorder,
            watches: LoadWatches()
        )
    }

    /// Sends the first requests that have not succeeded yet, and returns the error of one that fails.
    func sendFirst(of generator: OwnGenerator) async -> String? {
        while let request = await generator.pendingFirst.first {
            let result = await self.send(request, label: History.firstLabel)
            guard result.outcome == .ok else { return result.error }
            await generator.completeFirst()
        }
        return nil
    }

    @discardableResult
    func send(
        _ request: OwnRequest,
        label: String,
        for client: Int = 0
    ) async -> (id: OperationID, outcome: Outcome, error: String) {
        let process = History.firstFinalReadProcess + Int32(client)
        let begun = self.recorder.begin(process: process, member: self.client.member) {
            WorkloadOperation(request, label: label, symbols: &$0)
        }
        guard let id = begun.id, let outcome = await self.client.perform(begun) else {
            preconditionFailure("\(request.name) is not an operation")
        }
        return (id, outcome, self.recorder.inspect { $0.labels[Int($0.operations[id].error)] })
    }

    func shutdown() async { await self.client.store.shutdown() }
}
