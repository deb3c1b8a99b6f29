import Faults
import Raft

extension Event {
    /// The event as a line of a trace.
    ///
    /// An event is traced even if it has become obsolete, as a tick
    /// of a process that has exited, so the text names the step and does not claim an effect.
    var text: String {
        switch self {
        case .tick(let node, let life): Self.text("tick", node, life)
        case .turn(let node, let life): Self.text("event loop iteration", node, life)
        case .log(let node, let life): Self.text("WAL step", node, life)
        case .housekeeping(let node, let life): Self.text("housekeeping step", node, life)
        case .commit(let node, let life): Self.text("backend commit", node, life)
        case .install(let node, let life): Self.text("snapshot installation", node, life)
        case .arrived(let node, let life, let flight):
            Self.text("sync of the snapshot in message \(flight)", node, life)
        case .start(let node, let life): Self.text("start", node, life)
        case .resume(let node, let life): Self.text("resume", node, life)
        case .end(let node, let life): Self.text("graceful stop", node, life)
        case .deliver(let flight): "message \(flight): delivery"
        case .connect(let one, let other): "n\(one + 1), n\(other + 1): connection attempt"
        case .expire(let one, let other, let generation):
            "n\(one + 1), n\(other + 1): idle timer of connection \(generation)"
        case .broken(let node, let peer, let life):
            Self.text("loss of the connection to n\(peer + 1)", node, life)
        case .unclog(let from, let to): "n\(from + 1) → n\(to + 1): end of the cut"
        case .dismissed(let node, let peer, let life):
            Self.text("removal notice from n\(peer + 1)", node, life)
        case .due(let client): "client \(client): next operation"
        case .request(let call, let serial): "call \(call).\(serial): request"
        case .answer(let call, let serial): "call \(call).\(serial): response"
        case .timeout(let call, let serial): "call \(call).\(serial): deadline"
        case .cancel(let call, let serial): "call \(call).\(serial): cancellation"
        case .refused(let call, let serial): "call \(call).\(serial): connection error"
        case .watching(let message): "watch request \(message): delivery"
        case .watched(let message): "watch response \(message): delivery"
        case .fault(let number): "scheduled fault \(number + 1): inject"
        case .heal(let number): "scheduled fault \(number + 1): heal"
        case .unscheduledFault(let kind):
            "unscheduled fault: \(UnscheduledFaultKind.allCases[Int(kind)].name)"
        case .adminOperation(let kind):
            "admin operation: \(AdminOperationKind.allCases[Int(kind)].name)"
        case .look: "check for the end of the phase"
        }
    }

    private static func text(_ step: String, _ node: Int32, _ life: UInt32) -> String {
        "n\(node + 1): \(step) (incarnation \(life))"
    }
}

extension World.Phase {
    var text: String {
        switch self {
        case .faults: "faults"
        case .quorum: "quorum"
        case .healed: "healed"
        case .reading: "final reads"
        case .requesting: "required requests"
        case .over: "checking"
        }
    }
}

extension Node.State {
    var text: String {
        switch self {
        case .up: "running"
        case .down: "down"
        case .dead: "down until it is replaced"
        case .retired: "removed"
        }
    }
}

extension MessageType {
    /// The name that etcd's Raft library uses, for the types that members send to each other.
    var etcdName: String {
        switch self {
        case .prop: "MsgProp"
        case .app: "MsgApp"
        case .appResp: "MsgAppResp"
        case .vote: "MsgVote"
        case .voteResp: "MsgVoteResp"
        case .preVote: "MsgPreVote"
        case .preVoteResp: "MsgPreVoteResp"
        case .snap: "MsgSnap"
        case .heartbeat: "MsgHeartbeat"
        case .heartbeatResp: "MsgHeartbeatResp"
        case .transferLeader: "MsgTransferLeader"
        case .timeoutNow: "MsgTimeoutNow"
        case .readIndex: "MsgReadIndex"
        case .readIndexResp: "MsgReadIndexResp"
        default: "message of type \(self.rawValue)"
        }
    }
}
