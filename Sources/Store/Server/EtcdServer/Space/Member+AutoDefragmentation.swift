import Access
import Backends
import EtcdAPI
import HTTP
import MVCC
import NIOCore
import PeerTransport
import Platform
import ReplicaCore

/// A member's part in `--auto-defrag-interval`.
struct AutoDefragmentation {
    /// Whether it has announced a defragmentation to the peers that ask.
    var isAnnounced = false
    /// The state after its last defragmentation.
    var last: (compactRevision: Int64, inUse: Int)?
    /// The end of the pause after a failure, on the monotonic clock.
    var pausedUntil = Int64.min
    var hasWarnedOfDisk = false
    /// The logged reasons why the present alarm stays, by member.
    var loggedObstacles: [UInt64: SpaceReport.Obstacle] = [:]

    static let pauseAfterFailure: Int64 = 600_000_000_000
}

/// Reclaims free space one member at a time, and clears NOSPACE when all have room.
extension Member {
    var spaceReport: SpaceReport {
        SpaceReport(
            member: self.core.id,
            appliedIndex: self.core.appliedIndex,
            hasRoom: self.space.hasRoom,
            isBusy: self.autoDefragmentation.isAnnounced || self.counts.defragmenting > 0
        )
    }

    private var space: BackendSpace {
        BackendSpace(
            size: self.database.sizeOnDisk,
            inUse: self.database.sizeInUse,
            quota: Int(self.configuration.quotaBytes)
        )
    }

    private var spaceAlarms: [AlarmMember] {
        self.core.cluster.alarms.map(\.message).filter { $0.alarm == .noSpace }
    }

    /// The waits vary, so that two members that have given way to each other do not meet again.
    func scheduleSpaceCheck() {
        guard let interval = self.configuration.autoDefragInterval else { return }
        let wait = Int64.random(in: interval / 2...interval)
        self.loop.assumeIsolated().scheduleTask(in: .nanoseconds(wait)) {
            guard !self.isEnding else { return }
            self.defragmentIfDue { self.clearSpaceAlarms(then: self.scheduleSpaceCheck) }
        }
    }

    /// Whether a compaction, or the end of leases, may have freed space since the last defragmentation.
    private var hasFreedSpace: Bool {
        guard let last = self.autoDefragmentation.last else { return true }
        return last.compactRevision != self.core.keyspace.compactRevision
            || self.space.inUse < last.inUse - last.inUse / 10
    }

    private func isDefragmentationDue() -> Bool {
        let isOccupied =
            self.isEnding || self.core.keyspace.compacting != nil || self.core.isInstallingSnapshot
            || self.counts.defragmenting > 0
            || self.counts.snapshots.values.contains { $0.receiving > 0 }
        return !isOccupied && MonotonicClock.now() >= self.autoDefragmentation.pausedUntil
            && self.hasFreedSpace
            && self.space.needsDefragmentation(hasAlarm: !self.spaceAlarms.isEmpty)
            && self.checkDiskForCopy()
    }

    /// A member announces before it asks, so of two that do this at once, at least one sees the other.
    private func defragmentIfDue(then done: @escaping () -> Void) {
        guard self.isDefragmentationDue() else { return done() }
        self.autoDefragmentation.isAnnounced = true
        // A member that is down must not stop the others for ever.
        let connected = self.core.members.map(\.id).filter { self.readStreams[$0] ?? 0 > 0 }
        self.askSpace(of: connected) { reports in
            let busy = reports.first(where: \.isBusy)
            guard busy == nil, self.isDefragmentationDue() else {
                if let busy {
                    self.logger.info(
                        "the defragmentation waits for a peer",
                        .id("peer-id", busy.member)
                    )
                }
                self.autoDefragmentation.isAnnounced = false
                return done()
            }
            let compactRevision = self.core.keyspace.compactRevision
            self.defragment(by: .member, while: { true }) { failure in
                self.autoDefragmentation.isAnnounced = false
                if failure == nil {
                    self.autoDefragmentation.last = (compactRevision, self.space.inUse)
                } else {
                    self.autoDefragmentation.pausedUntil =
                        MonotonicClock.now() + AutoDefragmentation.pauseAfterFailure
                }
                done()
            }
        }
    }

    /// Whether the disk has room for a defragmentation; warns when it first has none.
    private func checkDiskForCopy() -> Bool {
        let directory = "\(self.configuration.dataDirectory)/member/snap"
        let free = (try? MemberDirectory.freeBytes(dataDirectory: directory)) ?? 0
        let needed = self.space.diskBytesNeeded
        if free < needed, !self.autoDefragmentation.hasWarnedOfDisk {
            self.logger.warn(
                "not enough disk space for an automatic defragmentation",
                .number("bytes-needed", needed),
                .number("bytes-free", free)
            )
        }
        self.autoDefragmentation.hasWarnedOfDisk = free < needed
        return free >= needed
    }

    /// Any voter may do this, because the leader may lack the flag.
    private func clearSpaceAlarms(then done: @escaping () -> Void) {
        let (alarms, members) = (self.spaceAlarms, self.core.members.map(\.id))
        let isVoter = self.core.members.contains { $0.id == self.core.id && !$0.isLearner }
        guard isVoter, !alarms.isEmpty else {
            self.autoDefragmentation.loggedObstacles = [:]
            return done()
        }
        // A member that lags behind would report room that its missing writes will take.
        let applied = self.spaceReport.appliedIndex
        self.askSpace(of: members.filter { $0 != self.core.id }) { peers in
            defer { done() }
            let reports = [self.spaceReport] + peers
            for report in reports { self.log(report.obstacle(atIndex: applied), of: report.member) }
            guard reports.allSatisfy({ $0.obstacle(atIndex: applied) == nil }),
                self.core.members.map(\.id) == members
            else { return }
            for alarm in alarms where self.spaceAlarms.contains(alarm) {
                let request = AlarmRequest(
                    action: .deactivate,
                    memberID: alarm.memberID,
                    alarm: .noSpace
                )
                self.ask(.alarm(request), by: .member) { outcome in
                    guard case .message = outcome else { return }
                    self.logger.info(
                        "cleared the NOSPACE alarm, because every member has room",
                        .id("alarm-member-id", alarm.memberID)
                    )
                }
            }
        }
    }

    /// Logs the reason why NOSPACE stays for a member, whenever that reason changes.
    private func log(_ obstacle: SpaceReport.Obstacle?, of member: UInt64) {
        guard let obstacle, self.autoDefragmentation.loggedObstacles[member] != obstacle else {
            return
        }
        self.autoDefragmentation.loggedObstacles[member] = obstacle
        self.logger.warn(
            "the NOSPACE alarm stays until a member reports room",
            .id("member-id", member),
            .text("member-name", self.core.cluster.member(member)?.name ?? ""),
            .text("reason", obstacle.rawValue)
        )
    }

    private func askSpace(of peers: [UInt64], _ body: @escaping ([SpaceReport]) -> Void) {
        let answers = peers.map { self.get(SpaceReport.path, from: $0) }
        EventLoopFuture.whenAllComplete(answers, on: self.loop).assumeIsolated().whenSuccess {
            body(zip(peers, $0).map { SpaceReport(of: $0, try? $1.get()) })
        }
    }
}
