/// An unscheduled fault of the simulator.
///
/// The order of the cases affects the run of a seed.
package enum UnscheduledFaultKind: String, SimulatedKind {
    /// A process dies, possibly in the middle of an event loop iteration or a disk batch.
    case kill = "crash"
    /// A machine loses power, and with it the data that was not synced.
    case power
    /// All machines lose power at once.
    case blackout
    case pause
    /// A clock jumps ahead.
    case jump
    /// A clock changes its speed.
    case drift
    case reset
    /// One direction of a link holds back its messages.
    case cut = "clog"
    case slowDisk = "slow-disk"
    /// A sync fails, which terminates the process.
    case failedSync = "failed-sync"
    case fullDisk = "full-disk"
    /// A synced byte changes, on a minority of the voters at a time.
    case bitRot = "bit-rot"
    /// Synced bytes are overwritten by data that belongs elsewhere, on a minority at a time.
    case misdirectedWrite = "misdirected-write"
    /// A member's data is lost, on a minority at a time.
    case lostDisk = "lost-disk"
    /// A member's data is replaced by an older copy, on a minority at a time.
    case olderCopy = "older-copy"
    /// The syncs of a WAL hang for up to twenty seconds: mostly the leader's, sometimes those of all members.
    case stalledDisk = "stalled-disk"

    package var counterpart: FaultKind? {
        switch self {
        case .kill: .kill
        case .pause: .pause
        case .reset: .reset
        case .cut: .cut
        case .power, .blackout, .jump, .drift, .slowDisk, .failedSync, .fullDisk, .bitRot,
            .misdirectedWrite, .lostDisk, .olderCopy, .stalledDisk:
            nil
        }
    }

    /// The lab's fault that it is one form of.
    package var family: FaultKind? {
        switch self {
        case .power, .blackout: .powerLoss
        case .jump, .drift: .clock
        case .bitRot, .misdirectedWrite: .corrupt
        default: nil
        }
    }

    /// Whether it destroys data that was synced.
    package var destroysData: Bool {
        switch self {
        case .bitRot, .misdirectedWrite, .lostDisk, .olderCopy: true
        default: false
        }
    }
}
