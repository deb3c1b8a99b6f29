import GRPCTransport

extension EtcdClient {
    /// Does what may be done twice until it is answered, or has failed for a reason that lasts.
    ///
    /// The client by itself never repeats a write of unknown outcome.
    static func repeating<Value>(
        for limit: Duration? = nil,
        _ body: () async throws -> Value
    ) async throws -> Value {
        let start = ContinuousClock.now
        while true {
            do {
                return try await body()
            } catch let error as EtcdClientError {
                try Task.checkCancellation()
                let isLost = error.code == .unavailable || error.code == .deadlineExceeded
                guard error.isTransient || error.isCompacted || isLost,
                    limit.map({ .now - start < $0 }) ?? true
                else { throw error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }
}
