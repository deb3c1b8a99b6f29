import Basics
import EtcdAPI
import Histories
import ReplicaCore
import StoreBasics
import WorkloadMessages
import Workloads

extension World {
    func addClients() {
        self.operator.setup = Self.setup(for: self.options.workload.users)
        let interval = Int64(self.options.clients) * 1_000_000_000 / Int64(self.options.rate)
        for number in 0..<self.options.clients {
            let offset = interval * Int64(number) / Int64(self.options.clients)
            self.clients.append(
                Client(
                    process: Int32(number),
                    node: number % self.options.voters,
                    offset: offset,
                    interval: interval
                )
            )
            self.queue.push(.due(Int32(number)), at: 200_000_000 + offset)
        }
    }

    /// A client begins its next operation; times that pass while one is open are skipped.
    func due(_ number: Int) {
        guard self.phase.rawValue < Phase.reading.rawValue else { return }
        if self.needsAnotherNode(number) { self.repin(number) }
        if self.prepare(number) { return }
        let operation = self.workload.next(client: number, symbols: &self.history.symbols)
        let client = self.clients[number]
        func invoke() -> OperationID {
            self.history.invoke(
                operation,
                process: client.process,
                member: Int16(client.node),
                at: self.now
            )
        }
        switch operation.request {
        case .watch(let watch):
            self.watch(number, watch)
            self.planNext(number)
        case .compaction(let revision):
            self.begin(number, invoke(), .compact(CompactionRequest(revision: revision).encode()))
        case .transaction(let transaction, let isSerializable):
            let request = LoadRequest(
                transaction,
                isSerializable: isSerializable,
                symbols: self.history.symbols
            )
            self.begin(number, invoke(), CallMessage(request))
        case .nested(let transaction):
            let request = LoadRequest(transaction, symbols: self.history.symbols)
            self.begin(number, invoke(), CallMessage(request))
        case .lease(let lease): self.begin(number, invoke(), CallMessage(lease))
        case .access(let change):
            let message = AccessMessage(change, symbols: self.history.symbols)
            self.begin(number, invoke(), CallMessage(message))
        case .lock:
            // The Lock and Election services are part of the server, not of the simulated core.
            let (id, error) = (invoke(), self.history.label("locks are not simulated"))
            self.history.complete(id, outcome: .fail, error: error, at: self.now)
            self.workload.completed(client: number, result: .failed)
            self.planNext(number)
        case .values:
            preconditionFailure("the simulator has only etcd's data model, not \(operation.label)")
        case .watchProgress(let slot):
            self.askProgress(number, slot: slot)
            self.planNext(number)
        case .cancelWatch(let slot):
            self.cancelWatch(number, slot: slot)
            self.planNext(number)
        }
    }

    func begin(
        _ number: Int,
        _ id: OperationID,
        _ message: CallMessage,
        as asker: Call.Asker? = nil
    ) {
        self.clients[number].isOpen = true
        self.call(
            asker ?? .client(number),
            self.clients[number].node,
            message,
            id,
            timeout: self.options.clientTimeout
        )
    }

    /// A member that was removed or died for good answers nobody; once everything is healed, clients
    /// speak to those that have a vote.
    private func needsAnotherNode(_ number: Int) -> Bool {
        let node = self.nodes[self.clients[number].node]
        if node.state == .retired || node.state == .dead { return true }
        guard self.phase != .faults else { return false }
        let voters = self.voters
        return !voters.isEmpty && !voters.contains { $0.index == node.index }
    }

    /// The members with a vote, as the leader knows them, except those that are left broken.
    var voters: [Node] {
        self.members.filter { $0.core?.isLearner == false && !self.abandoned.contains($0.index) }
    }

    private func repin(_ number: Int) {
        let voters = self.voters
        let living = self.nodes.filter { $0.state == .up || $0.state == .down }
        let candidates = voters.isEmpty ? living : voters
        guard !candidates.isEmpty else { return }
        self.clients[number].node = candidates[number % candidates.count].index
        self.clients[number].process += Int32(self.options.clients)
    }

    /// A client's call is over.
    func release(_ number: Int) {
        self.clients[number].isOpen = false
        self.planNext(number)
    }

    private func planNext(_ number: Int) {
        let client = self.clients[number]
        let passed = max(0, self.now - client.offset) / client.interval
        self.queue.push(
            .due(Int32(number)),
            at: client.offset + (passed + 1) * client.interval
        )
    }

    // Calls.

    func call(
        _ asker: Call.Asker,
        _ node: Int,
        _ message: CallMessage,
        _ operation: OperationID,
        timeout: Int64
    ) {
        let (handle, serial) = self.calls.add(
            Call(
                asker: asker,
                serial: 0,
                node: node,
                life: self.nodes[node].life,
                sent: self.now,
                message: message,
                operation: operation
            )
        )
        self.queue.push(.timeout(handle, serial: serial), at: self.now + timeout)
        guard self.clientCuts[node] == 0 else { return }
        self.queue.push(.request(handle, serial: serial), at: self.now + self.clientLatency())
    }

    func clientLatency() -> Int64 {
        self.options.latency + self.random.upTo(self.options.jitter)
    }

    /// A request arrives at its member.
    func request(_ handle: Int32, _ serial: UInt32, _ event: Event) {
        guard let call = self.calls[handle, serial] else { return }
        let node = self.nodes[call.node]
        guard node.isUp, let core = node.core else { return self.refuse(handle, serial) }
        guard !node.isPaused else {
            node.held.append(event)
            return
        }
        guard var request = try? call.message.decoded() else {
            return self.fail(.answers, "cannot decode an encoded request")
        }
        if self.options.sabotage == .staleReads, case .range(var range) = request {
            range.serializable = true
            request = .range(range)
        }
        self.calls.update(handle) { $0.state = .open(life: node.life) }
        self.recordRenewal(request, handle, serial, at: node)
        core.request(CallTable.token(handle, serial), request, by: self.caller(of: call))
        self.planTurn(node)
    }

    private func refuse(_ handle: Int32, _ serial: UInt32) {
        guard let call = self.calls[handle, serial], self.clientCuts[call.node] == 0 else { return }
        self.calls.update(handle) { $0.state = .answered }
        self.queue.push(.refused(handle, serial: serial), at: self.now + self.clientLatency())
    }

    /// The calls at a process that ended break.
    func breakCalls(of node: Node) {
        for (handle, call) in self.calls.calls.enumerated() {
            guard let call, call.node == node.index, case .open = call.state else { continue }
            self.refuse(Int32(handle), call.serial)
        }
    }

    func reply(_ node: Node, _ reply: Reply) {
        guard reply.token != CallTable.ending else { return }
        let (handle, serial) = CallTable.handle(reply.token)
        guard let call = self.calls[handle, serial] else { return }
        switch reply.result {
        case .message(let range):
            let bytes = Array(node.effects.bytes[range])
            self.calls.update(handle) { $0.answer += bytes }
        case .part(let range):
            let bytes = Array(node.effects.bytes[range])
            return self.calls.update(handle) { $0.answer += bytes }
        case .failed(let error): self.calls.update(handle) { $0.error = error }
        case .forward(let leader):
            if self.options.sabotage == .lostForwards { return }
            if !call.isForwarded, let target = self.nodeIndex(of: leader) {
                let distance = self.network.links[Network.link(node.index, target)].distance
                self.calls.update(handle) {
                    $0.isForwarded = true
                    $0.forwardDistance = distance
                    $0.node = target
                    $0.life = self.nodes[target].life
                    $0.state = .sent
                }
                return self.queue.push(
                    .request(handle, serial: serial),
                    at: self.now + distance + self.clientLatency()
                )
            }
            self.calls.update(handle) { $0.error = .noLeader }
        }
        self.calls.update(handle) { $0.state = .answered }
        guard self.clientCuts[call.node] == 0 else { return }
        let latency = call.forwardDistance + self.clientLatency()
        self.queue.push(.answer(handle, serial: serial), at: self.now + latency)
    }

    /// An answer arrives at the client.
    func answer(_ handle: Int32, _ serial: UInt32) {
        if self.resend(handle, serial) { return }
        guard let call = self.calls.remove(handle, serial) else { return }
        self.digest.mix(UInt64(CRC32C.update(0, call.answer)) << 32 | UInt64(call.answer.count))
        guard !call.isAbandoned else { return }
        if let error = call.error {
            let ending = CallEnding(
                code: error.codeFrom36.rawValue,
                message: error.message,
                isServers: true,
                requestMayHaveLeft: true
            )
            return self.failed(call, ending)
        }
        self.succeeded(call)
    }

    /// Sends a request that was never proposed to the next member as the same operation, as etcd's Go client does.
    private func resend(_ handle: Int32, _ serial: UInt32) -> Bool {
        guard let call = self.calls[handle, serial], !call.isAbandoned, case .client = call.asker,
            call.error == .redirected || call.error == .notProposed
        else { return false }
        let running = self.nodes.filter { $0.isUp && self.clientCuts[$0.index] == 0 }
        guard let next = running.first(where: { $0.index > call.node }) ?? running.first else {
            return false
        }
        self.calls.update(handle) {
            ($0.node, $0.life, $0.state) = (next.index, next.life, .sent)
            ($0.error, $0.isForwarded, $0.forwardDistance) = (nil, false, 0)
        }
        let backoff: Int64 = 25_000_000
        self.queue.push(
            .request(handle, serial: serial),
            at: self.now + backoff + self.clientLatency()
        )
        return true
    }

    /// A connection broke, or was refused.
    func refused(_ handle: Int32, _ serial: UInt32) {
        guard let call = self.calls.remove(handle, serial), !call.isAbandoned else { return }
        // The process did not run when the request left either: nothing can have taken it in.
        let mayHaveLeft =
            call.life != self.nodes[call.node].life || self.nodes[call.node].isUp
            || call.isForwarded
        let ending = CallEnding(
            code: 14,
            // The label of a real run, by which the lab tells that a member's connection is down.
            message: "unavailable",
            isServers: false,
            requestMayHaveLeft: mayHaveLeft
        )
        self.failed(call, ending)
    }

    func timeout(_ handle: Int32, _ serial: UInt32) {
        guard let call = self.calls[handle, serial], !call.isAbandoned else { return }
        self.calls.update(handle) { $0.isAbandoned = true }
        if self.clientCuts[call.node] == 0 {
            self.queue.push(.cancel(handle, serial: serial), at: self.now + self.clientLatency())
        } else {
            // Nobody will ever take it out of the table.
            self.queue.push(.cancel(handle, serial: serial), at: self.now + 10_000_000_000)
        }
        self.failed(
            call,
            CallEnding(
                code: 4,
                message: "deadline exceeded",
                isServers: false,
                requestMayHaveLeft: true
            )
        )
    }

    /// The member hears that a client gave up.
    func cancel(_ handle: Int32, _ serial: UInt32, _ event: Event) {
        guard let call = self.calls[handle, serial] else { return }
        let node = self.nodes[call.node]
        if node.isPaused {
            node.held.append(event)
            return
        }
        if case .open(let life) = call.state, life == node.life, let core = node.core {
            core.cancel(CallTable.token(handle, serial))
        }
        _ = self.calls.remove(handle, serial)
    }

    // Outcomes.

    private func succeeded(_ call: Call) {
        switch call.asker {
        case .adminOperation(let kind): self.adminOperationDone(kind, call)
        case .required(let refusals): self.endRequired(call, error: nil, refusals: refusals)
        case .setup(let number, _), .login(let number, _): self.prepared(number, call, nil)
        case .client(let number) where self.history.operations[call.operation].kind == .access:
            self.history.complete(call.operation, outcome: .ok, error: 0, at: self.now)
            self.workload.completed(client: number, result: .changed)
            self.release(number)
        case .client(let number) where self.history.leaseCall(of: call) != nil:
            self.leaseAnswered(number, call)
        case .client, .canary, .final:
            guard let response = try? call.message.response(call.answer),
                let answer = response.answer(symbols: &self.history.symbols)
            else {
                return self.fail(
                    .answers,
                    "n\(call.node + 1) sent an invalid response to \(call.message.shape.name)"
                )
            }
            self.recordAttempt(call, response: response)
            self.history.complete(call.operation, with: answer, at: self.now)
            self.answeredCall = max(
                self.answeredCall,
                self.history.operations[call.operation].call
            )
            self.note(answer.revision)
            if case .canary(let process) = call.asker {
                return self.completeCanary(process, result: .answered(answer))
            }
            guard case .client(let number) = call.asker else {
                self.finalReads -= 1
                return
            }
            self.workload.completed(client: number, result: .answered(answer))
            self.release(number)
        }
    }

    private func leaseAnswered(_ number: Int, _ call: Call) {
        guard let request = self.history.leaseCall(of: call)?.request,
            let reply = try? call.message.leaseReply(call.answer)
        else {
            return self.fail(
                .answers,
                "n\(call.node + 1) sent an invalid response to \(call.message.shape.name)"
            )
        }
        let answer = reply.answer(to: request, symbols: &self.history.symbols)
        self.history.complete(call.operation, with: answer, at: self.now)
        self.workload.completed(client: number, result: .leaseAnswered(answer))
        self.release(number)
    }

    private func note(_ revision: Int64) {
        self.operator.knownRevision = max(self.operator.knownRevision, revision)
    }

    private func failed(_ call: Call, _ ending: CallEnding) {
        let rule = OutcomeTable.rule(
            for: CallFailure(
                shape: call.message.shape,
                onlyReads: call.message.onlyReads,
                ending: ending
            )
        )
        let isUnknown = rule.outcome == .unknown
        self.recordAttempt(call, response: nil)
        switch call.asker {
        case .adminOperation(let kind):
            self.adminOperationFailed(kind, call, ending, isUnknown: isUnknown)
        case .required(let refusals):
            self.endRequired(call, error: ending.message, refusals: refusals)
        case .setup(let number, _), .login(let number, _): self.prepared(number, call, ending)
        case .canary(let process):
            self.end(call, ending, isUnknown)
            self.completeCanary(process, result: isUnknown ? .unknown : .failed)
        case .final:
            self.end(call, ending, isUnknown)
            self.readAgain(call)
        case .client(let number):
            self.end(call, ending, isUnknown)
            let result = WorkloadResult(isUnknown ? .info : .fail, error: ending.message)
            self.workload.completed(client: number, result: result)
            if isUnknown { self.clients[number].process += Int32(self.options.clients) }
            if ending.etcdError == .invalidAuthToken { self.forgetToken(number, of: call) }
            self.release(number)
        }
    }

    private func end(_ call: Call, _ ending: CallEnding, _ isUnknown: Bool) {
        self.history.complete(
            call.operation,
            outcome: isUnknown ? .info : .fail,
            error: self.history.label(ending.message),
            at: self.now
        )
    }
}

extension History {
    /// The request about a lease that a call carries; nil for other calls.
    fileprivate func leaseCall(of call: Call) -> LeaseCall? {
        call.operation < 0 ? nil : self.leaseCall(of: self.operations[call.operation])
    }
}
