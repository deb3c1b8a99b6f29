import NIOCore

/// Keeps a connection on a client thread from running ahead of the member.
final class RelayedConnection: ChannelDuplexHandler {
    typealias InboundIn = NIOAny
    typealias OutboundIn = NIOAny

    private let link: MemberLink
    private var isWaitingToRead = false
    private var hasInputEnded = false

    init(_ link: MemberLink) { self.link = link }

    /// While the queue to the member is full, requests wait in the socket.
    func read(context: ChannelHandlerContext) {
        guard self.link.toMember.isFull else { return context.read() }
        guard !self.isWaitingToRead else { return }
        self.isWaitingToRead = true
        self.link.toMember.whenNotFull {
            self.isWaitingToRead = false
            self.read(context: context)
        }
    }

    /// A client such as `nc` ends its output with its request, and still gets what the member answers at once.
    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event as? ChannelEvent == .inputClosed else {
            return context.fireUserInboundEventTriggered(event)
        }
        guard !self.hasInputEnded else { return }
        self.hasInputEnded = true
        let (link, channel) = (self.link, context.channel)
        link.toMember.send {
            link.toClient.send {
                // As a task, it runs behind the flush of that answer.
                link.clientLoop.execute { channel.close(promise: nil) }
            }
        }
    }
}
