import Access
import Backends
import EtcdAPI
import HTTP
import MVCC
import NIOCore
import PeerTransport
import ReplicaCore

/// A member's part in `--auto-defrag-interval`.
struct AutoDefragmentation {
    /// Whether it has announced a defragmentation to the peers that ask.
    var isAnnounced = false
    /// The compaction that its last defragmentation followed, since only another one can free more space.
    var compactRevision: Int64?
    var hasWarnedOfDisk = false
}

/// Reclaims free space one member at a time, and clears NOSPACE when all have room.
extension Member {
    var spaceReport: SpaceReport {
        SpaceReport(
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

    /// A member announces before it asks, so of two that do this at once, at least one sees the other.
    private func defragmentIfDue(then done: @escaping () -> Void) {
        let compaction = self.core.keyspace.compactRevision
        guard compaction != self.autoDefragmentation.compactRevision,
            self.core.keyspace.compacting == nil,
            !self.core.isInstallingSnapshot, !self.spaceReport.isBusy,
            self.space.needsDefragmentation(hasAlarm: !self.spaceAlarms.isEmpty),
            self.checkDiskForCopy()
        else { return done() }
        self.autoDefragmentation.isAnnounced = true
        // A member that is down must not stop the others for ever.
        let connected = self.core.members.map(\.id).filter { self.readStreams[$0] ?? 0 > 0 }
        self.askSpace(of: connected) { reports in
            guard !reports.contains(where: \.isBusy) else {
                self.autoDefragmentation.isAnnounced = false
                return done()
            }
            self.defragment(by: .member) { failure in
                self.autoDefragmentation.isAnnounced = false
                if failure == nil { self.autoDefragmentation.compactRevision = compaction }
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

    /// Any member may do this, because the leader may lack the flag.
    private func clearSpaceAlarms(then done: @escaping () -> Void) {
        let (alarms, members) = (self.spaceAlarms, self.core.members.map(\.id))
        guard !alarms.isEmpty, self.space.hasRoom else { return done() }
        self.askSpace(of: members.filter { $0 != self.core.id }) { reports in
            defer { done() }
            guard reports.allSatisfy(\.hasRoom), self.space.hasRoom,
                self.core.members.map(\.id) == members
            else { return }
            for alarm in alarms where self.spaceAlarms.contains(alarm) {
                let request = AlarmRequest(
                    action: .deactivate,
                    memberID: alarm.memberID,
                    alarm: .noSpace
                )
                self.logger.info(
                    "clearing the NOSPACE alarm, because every member has room",
                    .id("alarm-member-id", alarm.memberID)
                )
                self.ask(.alarm(request), by: .member) { _ in }
            }
        }
    }

    private func askSpace(of peers: [UInt64], _ body: @escaping ([SpaceReport]) -> Void) {
        let answers = peers.map { self.get(SpaceReport.path, from: $0) }
        EventLoopFuture.whenAllComplete(answers, on: self.loop).assumeIsolated().whenSuccess {
            body($0.map { SpaceReport(try? $0.get()) })
        }
    }
}
