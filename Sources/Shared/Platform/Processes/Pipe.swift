import CPlatform
import Glibc

/// A pipe whose ends are closed on exec.
package enum Pipe {
    /// Opens one; both ends are the caller's to close.
    package static func open() throws(PlatformError) -> (read: Int32, write: Int32) {
        var ends: [Int32] = [-1, -1]
        let code = tern_pipe(&ends)
        guard code == 0 else { throw PlatformError("opening", "a pipe", code: code) }
        return (ends[0], ends[1])
    }
}
