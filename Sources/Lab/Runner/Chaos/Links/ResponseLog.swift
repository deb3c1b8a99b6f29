import LabPlatform
import Platform

/// The leases and revisions that members have recently sent to one instance.
@SocketActor
final class ResponseLog {
    /// It keeps between this many findings and twice as many.
    private static let countMin = 20_000

    private var newer: [ResponseReader.Finding: Int64] = [:]
    private var older: [ResponseReader.Finding: Int64] = [:]

    func add(_ findings: [ResponseReader.Finding]) {
        for finding in findings { self.newer[finding] = MonotonicClock.now() }
        if self.newer.count > Self.countMin { (self.older, self.newer) = (self.newer, [:]) }
    }

    /// When it was last sent, on the monotonic clock.
    func time(of finding: ResponseReader.Finding) -> Int64? {
        self.newer[finding] ?? self.older[finding]
    }
}
