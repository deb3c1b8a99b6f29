import GRPCTransport
package import EtcdAPI
import NIOCore

/// A Watch call whose requests and responses pass unchanged, for several watchers on one stream.
package struct RawWatchCall: Sendable {
    private let call: StreamCall

    package init(_ client: EtcdClient) async throws(EtcdClientError) {
        self.call = try await client.withRetries(
            .watch,
            until: .now() + TimeAmount(client.options.timeout)
        ) { (slot, deadline) async throws(EtcdClientError) in
            try await StreamCall(client, .watch, at: slot, deadline: deadline)
        }
    }

    package func send(_ request: WatchRequest) async throws(EtcdClientError) {
        try await self.call.send(request)
    }

    package func next() async throws(EtcdClientError) -> WatchResponse {
        guard let response = try await self.call.next(WatchResponse.self) else {
            throw self.call.failure(.unavailable, "the member ended the watch stream")
        }
        return response
    }
}
