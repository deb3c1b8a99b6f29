import Basics
import EtcdAPI
import GRPCTransport
import NIOCore

extension EtcdClient {
    /// Logs in ahead of the first call, for whoever tells a refused login from a refused call.
    package func logIn() async throws(EtcdClientError) {
        let deadline = NIODeadline.now() + TimeAmount(self.options.timeout)
        _ = try await self.withRetries(.range, until: deadline) {
            (slot, deadline) async throws(EtcdClientError) in
            try await self.callCredentials(for: .range, at: slot, deadline: deadline)
        }
    }

    /// What a call is to show; logs in at `slot` when the client has credentials and needs a token.
    ///
    /// What it throws is about the call, which was not sent.
    func callCredentials(
        for shape: RPCShape,
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async throws(EtcdClientError) -> CallCredentials {
        guard let credentials = self.options.credentials else {
            return self.callCredentials(with: self.options.token)
        }
        // etcd 3.4 refuses even a login that comes with a token which has ended.
        guard shape.path != RPC.authenticate else { return self.callCredentials(with: nil) }
        let outcome = await self.login.callCredentials(at: slot.endpoint, deadline: deadline) {
            await self.logIn(credentials, at: slot, deadline: deadline)
        }
        switch outcome {
        case .success(let callCredentials): return callCredentials
        case .failure(var error):
            error.operation = shape.name
            error.reason = "the login failed, so the request was not sent"
            throw error
        case nil:
            let error = GRPCError(
                code: Task.isCancelled ? .cancelled : .deadlineExceeded,
                message: "the call ended while it waited for the login",
                requestMayHaveLeft: false
            )
            throw self.failure(shape, error, at: slot)
        }
    }

    /// The error of a call that sent `callCredentials`; when a login may mend it, the next call makes one.
    func refused(
        _ error: EtcdClientError,
        showing callCredentials: CallCredentials,
        isDoubted: Bool = false
    ) -> EtcdClientError {
        if self.options.credentials != nil {
            guard isDoubted || callCredentials.isOutdated(by: error.message) else { return error }
            self.login.forget(callCredentials)
        } else {
            // A certificate is authenticated with every request, so the retry is its new login.
            guard self.policy != nil, !callCredentials.hasToken,
                CallCredentials.isOldRevision(error.message)
            else { return error }
        }
        var error = error
        error.wantsLogin = true
        error.isTransient = true
        return error
    }

    /// Whether a stream that ended so before its first answer is opened once more.
    func reopens(after error: EtcdClientError) -> Bool {
        guard case .application = self.options.mode else { return false }
        return error.wantsLogin
    }

    private func callCredentials(with token: String?) -> CallCredentials {
        CallCredentials(token: token, requiresLeader: self.options.requireLeader)
    }

    private func logIn(
        _ credentials: EtcdCredentials,
        at slot: ConnectionSlot,
        deadline: NIODeadline
    ) async -> Login.Outcome {
        let timeout = max(self.options.timeout, self.options.loginTimeout)
        let end: NIODeadline =
            switch self.options.mode {
            // It may serve the calls that come after a short one.
            case .lab: max(deadline, .now() + TimeAmount(timeout))
            // A member that hangs must not eat the whole time of a write.
            case .application(let policy): .now() + TimeAmount(policy.attemptTimeout)
            }
        let request = AuthenticateRequest(name: credentials.name, password: credentials.password)
        do throws(GRPCError) {
            let response: AuthenticateResponse =
                try await self.send(
                    .authenticate,
                    request,
                    self.callCredentials(with: nil),
                    at: slot,
                    deadline: end
                )
            return .success(self.callCredentials(with: response.token))
        } catch {
            // Like a read, it may be repeated whatever became of it.
            let failure = self.failure(.authenticate, error, at: slot, onlyReads: true)
            return failure.etcdError == .authNotEnabled
                ? .success(self.callCredentials(with: nil)) : .failure(failure)
        }
    }
}
