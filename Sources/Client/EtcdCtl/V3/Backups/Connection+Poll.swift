import BackupRules
import EtcdAPI
import EtcdClient
import HTTP

extension Connection {
    private enum PollEvent {
        case reply(endpoint: String, answer: EndpointAnswer?, problem: String?)
        case timeUp
    }

    /// Asks every endpoint which cluster it belongs to, and whether it is up to date.
    ///
    /// Each request has the command's timeout. Once one member can supply a backup, the others get 5 s,
    /// and once most can, half a second.
    func poll() async throws -> EndpointPoll {
        var endpoints: [String] = []
        for endpoint in self.endpoints where !endpoints.contains(endpoint) {
            endpoints.append(endpoint)
        }
        var poll = EndpointPoll(endpoints: endpoints)
        await withTaskGroup(of: PollEvent.self) { group in
            for endpoint in endpoints { group.addTask { await self.reply(of: endpoint) } }
            var pending = endpoints.count
            while pending > 0, let event = await group.next() {
                guard case .reply(let endpoint, let answer, let problem) = event else {
                    group.cancelAll()
                    continue
                }
                pending -= 1
                poll.answers[endpoint] = answer
                poll.problems[endpoint] = problem
                guard poll.hasSource else { continue }
                let wait: Duration = poll.isSettled ? .milliseconds(500) : .seconds(5)
                group.addTask {
                    try? await Task.sleep(for: wait)
                    return .timeUp
                }
            }
            group.cancelAll()
        }
        try Task.checkCancellation()
        return poll
    }

    /// A member without a quorum gives both an answer and a problem.
    private func reply(of endpoint: String) async -> PollEvent {
        var answer: EndpointAnswer?
        var problem: String?
        do {
            let client = try await self.client(of: endpoint)
            answer = try await self.answer(of: client, at: endpoint, isLinearizable: false)
            answer = try await self.answer(of: client, at: endpoint, isLinearizable: true)
            if self.endpoints.count > 1 {
                let backsUpV2Data = await self.backsUpV2Data(at: endpoint)
                answer?.backsUpV2Data = backsUpV2Data
            }
        } catch {
            let isLearner = (error as? EtcdClientError)?.etcdError == .notSupportedForLearner
            if !Task.isCancelled, !isLearner || self.endpoints.count == 1 {
                problem = Failure(error).description
            }
        }
        return .reply(endpoint: endpoint, answer: answer, problem: problem)
    }

    private func backsUpV2Data(at endpoint: String) async -> Bool {
        let response = try? await self.send(
            "GET",
            to: endpoint,
            path: "/version",
            timeout: .seconds(2)
        )
        return V2BackupHeader.hasData(response?.header(V2BackupHeader.name)) == true
    }

    private func answer(
        of client: EtcdClient,
        at endpoint: String,
        isLinearizable: Bool
    ) async throws -> EndpointAnswer {
        var request = RangeRequest()
        request.key = Array("health".utf8)
        request.serializable = !isLinearizable
        guard let header = try await client.range(request).header, header.revision >= 0 else {
            throw Failure("its response has no valid header")
        }
        let members = try await client.memberList().members
        let addresses = Set(members.flatMap(\.clientURLs).compactMap(Self.address))
        let known = self.endpoints.filter { Self.address(of: $0).map(addresses.contains) ?? false }
        return EndpointAnswer(
            endpoint: endpoint,
            clusterID: String(header.clusterID, radix: 16),
            memberID: header.memberID,
            revision: header.revision,
            memberIDs: Set(members.map(\.id)),
            memberEndpoints: Set(known),
            isCurrent: isLinearizable
        )
    }

    /// An endpoint without its scheme.
    private static func address(of url: String) -> Endpoint? {
        var endpoint = try? Endpoint(parsing: url)
        endpoint?.isSecure = false
        return endpoint
    }
}
