/// Limits the time of a whole stream; the client's timeout covers only its opening.
func within<Value: Sendable>(
    _ limit: Duration,
    status: Failure.Status = .error,
    _ body: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    try await withThrowingTaskGroup(of: Value?.self) { group in
        group.addTask { try await body() }
        group.addTask {
            try await Task.sleep(for: limit)
            return nil
        }
        defer { group.cancelAll() }
        guard case let value?? = try await group.next() else {
            throw Failure("context deadline exceeded", status)
        }
        return value
    }
}
