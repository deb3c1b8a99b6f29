import GRPCTransport

extension EtcdClient {
    /// Does what may be done twice until it is answered, or has failed for a reason that lasts.
    ///
    /// The client by itself never repeats a write of unknown outcome.
    static func repeating<Value>(_ body: () async throws -> Value) async throws -> Value {
        while true {
            do {
                return try await body()
            } catch let error as EtcdClientError {
                try Task.checkCancellation()
                let isLost = error.code == .unavailable || error.code == .deadlineExceeded
                guard error.isTransient || error.isCompacted || isLost else { throw error }
                try await Task.sleep(for: .milliseconds(100))
            }
        }
    }
}
