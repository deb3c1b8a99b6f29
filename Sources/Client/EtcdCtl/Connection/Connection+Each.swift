import EtcdAPI
import EtcdClient

/// What one member answered, or why it did not.
struct Asked<Value: Sendable>: Sendable {
    let endpoint: String
    let result: Result<Value, Failure>
    let took: Duration
}

extension Connection {
    static let cluster = Option("cluster", .boolean, "Use all members of the cluster as endpoints.")

    /// The endpoints, or with `--cluster` those of all members.
    func targets(of invocation: Invocation) async throws -> [String] {
        guard invocation.isOn(Self.cluster) else { return self.endpoints }
        // From what one member knows: whoever asks this may have no quorum.
        var any = self
        any.avoidsLeaderless = false
        let client = try await any.client()
        do {
            return try await client.memberList().members.flatMap(\.clientURLs)
        } catch {
            throw Failure(
                "failed to fetch endpoints from etcd cluster member list: \(Failure(error))"
            )
        }
    }

    func ask<Value: Sendable>(
        _ endpoint: String,
        _ question: @Sendable (EtcdClient) async throws -> Value
    ) async -> Asked<Value> {
        let start = ContinuousClock.now
        let result: Result<Value, Failure>
        do {
            result = .success(try await question(self.client(of: endpoint)))
        } catch {
            result = .failure(Failure(error))
        }
        return Asked(endpoint: endpoint, result: result, took: .now - start)
    }

    /// Asks all at once; the answers are in the order of the endpoints.
    func askEach<Value: Sendable>(
        _ endpoints: [String],
        _ question: @escaping @Sendable (EtcdClient) async throws -> Value
    ) async -> [Asked<Value>] {
        var answers: [Asked<Value>] = []
        for task in endpoints.map({ endpoint in Task { await self.ask(endpoint, question) } }) {
            answers.append(await task.value)
        }
        return answers
    }
}
