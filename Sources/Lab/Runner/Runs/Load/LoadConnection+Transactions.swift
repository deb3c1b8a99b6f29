import EtcdAPI
import Histories
import WorkloadMessages
import Workloads

extension LoadConnection {
    /// Performs a transaction on lists through etcd's API.
    func performOptimistically(_ message: ValueMessage) async throws(Failure) -> ValueReply {
        var transaction = OptimisticTransaction(message)
        while true {
            switch transaction.receive(try await self.sendNext(of: transaction)) {
            case nil: continue
            case .committed: return transaction.reply
            case .aborted: throw Failure(outcome: .fail, label: History.aborted)
            case .malformed:
                throw Failure(outcome: .fail, label: "response without the requested ranges")
            }
        }
    }

    private func sendNext(
        of transaction: OptimisticTransaction
    ) async throws(Failure) -> TxnResponse {
        do {
            return try await self.send(transaction.nextRequest)
        } catch {
            guard transaction.isBeforeCommit else { throw error }
            var failure = error
            failure.outcome = .fail
            // With the plain label, a failed write counts as one that found no connection.
            if failure.label == "deadlineExceeded" { failure.label = History.timeoutBeforeCommit }
            throw failure
        }
    }

    private func send(_ request: TxnRequest) async throws(Failure) -> TxnResponse {
        guard case .txn(let response) = try await self.perform(.txn(request)) else {
            preconditionFailure("a transaction got the response of another call")
        }
        return response
    }
}
