import Glibc
import Synchronization

/// The end of a process whose database cannot be read any more.
///
/// A read of the owner's has no way to fail but this: an entry must not do different things on members
/// whose disks differ.
public enum DatabaseFailure {
    public typealias End = @Sendable (_ reason: String, _ lacksMemory: Bool) -> Never

    private static let end = Mutex<End?>(nil)

    /// Has `end` say what happened and end the process; otherwise a line on the standard error output does.
    public static func handle(_ end: @escaping End) {
        self.end.withLock { $0 = end }
    }

    fileprivate static func stop(_ reason: String, lacksMemory: Bool) -> Never {
        if let end = self.end.withLock({ $0 }) { end(reason, lacksMemory) }
        let line = Array("the member stops: \(reason)\n".utf8)
        _ = line.withUnsafeBytes { write(2, $0.baseAddress, $0.count) }
        _exit(1)
    }
}

func stopMember(_ reason: String) -> Never { DatabaseFailure.stop(reason, lacksMemory: false) }

func stopMember(_ error: LMDBError) -> Never {
    DatabaseFailure.stop(error.description, lacksMemory: error.kind == .noMemory)
}
