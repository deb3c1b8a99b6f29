import CDiskCalls
import Tracing

/// Recognises the io_urings that libuv, and so Node.js, sets up unasked.
///
/// libuv falls back to plain calls if they are refused. Other programs may need their rings.
enum LibuvRing {
    private static let sqPoll: Int32 = 1 << 1
    private static let noSQArray: Int32 = 1 << 16

    /// Whether the call has the parameters of libuv's ring for `epoll_ctl`, or of that for files.
    static func resembles(_ call: tern_disk_call) -> Bool {
        guard call.action == .TERN_DISK_SET_UP_IO_URING else { return false }
        let flags = call.flags & ~Self.noSQArray
        return (call.length, flags) == (256, 0) || (call.length, flags) == (64, Self.sqPoll)
    }

    /// Looks for the name of libuv's setting, which a static or stripped program has too; that is slow.
    static func isLinked(by thread: Int32) -> Bool {
        TracedProcess(thread: thread).hasCode(containing: "UV_USE_IO_URING")
    }
}
