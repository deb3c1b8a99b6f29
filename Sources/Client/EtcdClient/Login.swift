import EtcdAPI
import GRPCTransport
import NIOCore
import Synchronization

/// The authentication token and other metadata of a call.
struct CallCredentials: Sendable {
    /// Includes the token, if there is one.
    let metadata: GRPCMetadata
    let hasToken: Bool
    /// The number of the login that produced it; 0 for none.
    var number: UInt64 = 0
    /// Whether the call that has it waited for that login, so that another would bring nothing new.
    var isFresh = false

    init(token: String?, requiresLeader: Bool) {
        var metadata = GRPCMetadata()
        if requiresLeader { metadata.append("hasleader", "true") }
        if let token { metadata.append("token", token) }
        self.metadata = metadata
        self.hasToken = token != nil
    }

    /// Whether a refusal in these words may be mended by a login.
    ///
    /// Only their ends are the same everywhere: a watch's reason begins with its status, and Lock and
    /// Election, like etcd 3.4 for an old revision, pass on the words of the store of users.
    func isOutdated(by refusal: String) -> Bool {
        let words = [": invalid auth token", ": user name is empty"]
        // Without a token a client is who its certificate says, and is refused as that user.
        return words.contains(where: refusal.hasSuffix) || Self.isOldRevision(refusal)
            || !self.hasToken && Self.denies(refusal)
    }

    /// Whether users or roles changed between the request's authentication and its execution.
    static func isOldRevision(_ refusal: String) -> Bool {
        [": revision of auth store is old", ": revision in header is old"]
            .contains(where: refusal.hasSuffix)
    }

    static func denies(_ refusal: String) -> Bool { refusal.hasSuffix(": permission denied") }
}

/// The pass that a client's calls share, and the logins in progress when there is none: one per endpoint,
/// so that a silent member delays only the calls that go to it.
///
/// The login is a task of its own: a call that gives up takes it from nobody else.
final class Login: Sendable {
    typealias Outcome = Result<CallCredentials, EtcdClientError>

    private struct State {
        var callCredentials: CallCredentials?
        /// The waiting calls, for each endpoint with a login in progress.
        var waiters: [Endpoint: [AsyncStream<Outcome>.Continuation]] = [:]
        var count: UInt64 = 0
    }

    private let group: any EventLoopGroup
    private let state: Mutex<State>

    init(_ callCredentials: CallCredentials?, group: any EventLoopGroup) {
        self.group = group
        self.state = Mutex(State(callCredentials: callCredentials))
    }

    /// The pass there is, or what comes of the login under way, or else of `logIn`; nil when the
    /// deadline or a cancellation comes first.
    func callCredentials(
        at endpoint: Endpoint,
        deadline: NIODeadline,
        logIn: @escaping @Sendable () async -> Outcome
    ) async -> Outcome? {
        if let callCredentials = self.state.withLock({ $0.callCredentials }) {
            return .success(callCredentials)
        }
        let (outcomes, waiter) = AsyncStream.makeStream(of: Outcome.self)
        let isFirst = self.state.withLock { state in
            if let callCredentials = state.callCredentials {
                waiter.yield(.success(callCredentials))
                return false
            }
            defer { state.waiters[endpoint, default: []].append(waiter) }
            return state.waiters[endpoint] == nil
        }
        if isFirst { Task { self.end(at: endpoint, with: await logIn()) } }
        let timer = self.group.next().scheduleTask(deadline: deadline) { waiter.finish() }
        defer { timer.cancel() }
        for await outcome in outcomes { return outcome }
        return nil
    }

    /// Has the next call log in, unless another has done so since this pass was given.
    func forget(_ callCredentials: CallCredentials) {
        self.state.withLock {
            if $0.callCredentials?.number == callCredentials.number { $0.callCredentials = nil }
        }
    }

    private func end(at endpoint: Endpoint, with outcome: Outcome) {
        self.state.withLock { state in
            state.count += 1
            let told = outcome.map { callCredentials in
                var callCredentials = callCredentials
                callCredentials.number = state.count
                state.callCredentials = callCredentials
                callCredentials.isFresh = true
                return callCredentials
            }
            for waiter in state.waiters.removeValue(forKey: endpoint) ?? [] { waiter.yield(told) }
        }
    }
}
