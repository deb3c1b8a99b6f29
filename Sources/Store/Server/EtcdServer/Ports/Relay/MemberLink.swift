import GRPCTransport
import NIOCore

/// The two queues between one client thread and the consensus thread.
final class MemberLink: Sendable {
    let member: NIOLoopBound<Member>
    let originCheck: OriginCheck
    let clientLoop: any EventLoop
    /// While it is full, the thread reads no requests.
    let toMember: LoopQueue
    /// It has no limit of its own; see `ResponseBudget` and `SendWindow`.
    let toClient: LoopQueue

    /// For the consensus thread.
    init(_ member: Member, clientPacer: NIOLoopBound<LoopPacer>) {
        self.member = NIOLoopBound(member, eventLoop: member.loop)
        self.originCheck = member.originCheck
        self.clientLoop = clientPacer.eventLoop
        let memberPacer = NIOLoopBound(member.pacer, eventLoop: member.loop)
        self.toMember = LoopQueue(from: clientPacer, to: memberPacer, bytesMax: 1 << 20)
        self.toClient = LoopQueue(from: memberPacer, to: clientPacer, bytesMax: .max)
    }
}
