import Histories
import WorkloadMessages
import Workloads

/// The lab's canary, over the clients' links.
extension World {
    func sendCanary(isWrite: Bool, to node: Node) {
        let request =
            isWrite
            ? self.canary.write(symbols: &self.history.symbols)
            : self.canary.read(symbols: &self.history.symbols)
        guard case .transaction(let transaction, let isSerializable) = request.operation.request
        else { preconditionFailure("\(request.operation.label) is not a key-value request") }
        let message = CallMessage(
            LoadRequest(transaction, isSerializable: isSerializable, symbols: self.history.symbols)
        )
        let id = self.history.invoke(
            request.operation,
            process: request.process,
            member: Int16(node.index),
            at: self.now
        )
        self.canaryRequests[request.process] = request
        self.call(
            .canary(process: request.process),
            node.index,
            message,
            id,
            timeout: self.options.clientTimeout
        )
    }

    func completeCanary(_ process: Int32, result: WorkloadResult) {
        guard let request = self.canaryRequests.removeValue(forKey: process) else {
            preconditionFailure("the canary has no open request \(process)")
        }
        self.canary.completed(request, result: result)
    }
}
