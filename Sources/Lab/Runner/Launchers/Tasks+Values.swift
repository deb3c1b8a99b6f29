extension Array {
    /// The values of tasks, in order.
    ///
    /// All of them finish before the first failure is thrown.
    package func values<Value>() async throws -> [Value] where Element == Task<Value, any Error> {
        var results: [Result<Value, any Error>] = []
        for task in self { results.append(await task.result) }
        return try results.map { try $0.get() }
    }
}
