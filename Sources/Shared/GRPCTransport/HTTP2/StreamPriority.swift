import CNGHTTP2
import Glibc

/// Makes the streams of a server's connection take turns, frame by frame.
///
/// Recent versions of libnghttp2 have only the priorities of RFC 9218, by which a stream waits for all older
/// ones unless it is incremental. Versions before 1.49 lack that function, and take turns by themselves.
enum StreamPriority {
    private typealias Change =
        @convention(c) (OpaquePointer, Int32, UnsafeRawPointer, Int32) -> Int32

    private static let change = dlsym(nil, "nghttp2_session_change_extpri_stream_priority").map {
        unsafeBitCast($0, to: Change.self)
    }

    /// SETTINGS_NO_RFC7540_PRIORITIES, without which the function does nothing.
    static var settings: [nghttp2_settings_entry] {
        Self.change == nil ? [] : [nghttp2_settings_entry(settings_id: 9, value: 1)]
    }

    static func makeIncremental(_ streamID: Int32, of session: OpaquePointer) {
        // An `nghttp2_extpri` with the default urgency. The client's own signals are ignored.
        let priority: (urgency: UInt32, isIncremental: Int32) = (3, 1)
        withUnsafePointer(to: priority) { _ = Self.change?(session, streamID, $0, 1) }
    }
}
