import Basics
import EtcdAPI
import Platform
import ReplicaCore

/// The server log's lines about the core's events.
///
/// Start scripts and test frameworks wait for etcd's messages, so an event that etcd logs has etcd's message.
/// An explanation goes in the field `detail`.
extension Member {
    func log(_ events: [ReplicaEvent]) {
        // Every change of term comes with an event.
        self.logger.set(.term, to: "\(self.core.term)")
        for event in events {
            self.counts.note(event, isLeader: self.core.isLeader)
            self.log(event)
        }
    }

    private var ownID: LogField { .id("local-member-id", self.core.id) }

    private func log(_ event: ReplicaEvent) {
        let own = self.ownID
        switch event {
        case .election(let step): self.log(step)
        case .leaderChanged(let leader, let term): self.logLeader(leader, term: term)
        case .leads(let term):
            let message = "\(String(self.core.id, radix: 16)) became leader at term \(term)"
            let fields = self.fields("local-member", self.core.id) + [.number("term", term)]
            self.logger.write(.info, message, fields)
        case .stoppedLeading(let term):
            let fields = self.fields("local-member", self.core.id) + [.number("term", term)]
            self.logger.write(.info, "this member is no longer leader", fields)
        case .published:
            self.logger.info(
                "published local member to cluster through raft",
                own,
                .texts("client-urls", self.configuration.advertiseClientURLs.map(\.text))
            )
        case .clusterVersion(let version): self.logClusterVersion(version)
        case .downgrade(let downgrade) where downgrade.isEnabled:
            self.logger.info("downgrade started", own, .text("target-version", downgrade.target))
        case .downgrade: self.logger.info("downgrade ended", own)
        case .downgradeCompleted(let version):
            self.logger.info("the cluster has been downgraded", .text("cluster-version", version))
        case .memberChanged(let id, let change): self.log(change, of: id)
        case .snapshotSaved(let index, let term):
            self.logger.info("saved snapshot", own, .number("index", index), .number("term", term))
            self.logReadinessToDowngrade()
        case .snapshotInstalled(let index, let term):
            self.logger.info(
                "applied snapshot",
                own,
                .number("index", index),
                .number("term", term)
            )
        case .alarmsChanged(let alarms):
            let words = alarms.map { alarm in
                "\(String(alarm.memberID, radix: 16)):\(Self.name(of: alarm.alarm))"
            }
            self.logger.warn("alarms changed", own, .texts("alarms", words))
        case .compactionBegan(let revision):
            self.logger.info("compact tree index", .number("revision", revision))
        case .compactionFinished(let revision):
            self.logger.info("finished scheduled compaction", .number("compact-revision", revision))
        }
    }

    private func logLeader(_ leader: UInt64, term: UInt64) {
        let (old, new) = (String(self.logged.leader, radix: 16), String(leader, radix: 16))
        let change =
            switch (self.logged.leader, leader) {
            case (_, 0): "lost leader \(old)"
            case (0, _), (leader, _): "elected leader \(new)"
            default: "changed leader from \(old) to \(new)"
            }
        self.logged.leader = leader
        self.logger.write(
            .info,
            "raft.node: \(String(self.core.id, radix: 16)) \(change) at term \(term)",
            self.fields("local-member", self.core.id) + self.fields("leader-member", leader)
                + [.number("term", term)]
        )
    }

    private func logClusterVersion(_ version: String) {
        let new = LogField.text("cluster-version", version)
        if let old = self.logged.clusterVersion {
            let change = [LogField.text("from", old), .text("to", version)]
            self.logger.write(.info, "updated cluster version", [self.ownID, new] + change)
        } else {
            self.logger.info("set initial cluster version", self.ownID, new)
        }
        self.logged.clusterVersion = version
    }

    /// The older program can start once a snapshot covers the entry that lowered the version.
    private func logReadinessToDowngrade() {
        let downgrade = self.core.cluster.downgrade
        guard downgrade.isEnabled,
            self.core.cluster.version == ClusterVersion(downgrade.target)?.release
        else { return }
        self.logger.info(
            "The server is ready to downgrade",
            .text("target-version", downgrade.target)
        )
    }

    private func log(_ change: MemberChange, of id: UInt64) {
        let (message, field) =
            switch change {
            case .added: ("added member", "added-peer-id")
            case .promoted: ("promote member", "promoted-member-id")
            case .removed: ("removed member", "removed-remote-peer-id")
            case .updated: ("updated member", "updated-remote-peer-id")
            }
        var fields = [self.ownID, .id(field, id)]
        if case .added(let isLearner) = change {
            fields.append(.flag("added-peer-is-learner", isLearner))
        }
        self.logger.write(.info, message, fields)
        if id == self.core.id, change == .removed {
            self.logRemoval("shutting down once the other members have learned of the removal")
        }
    }

    func logRemoval(_ detail: String) {
        self.logger.warn(
            "server error",
            .text("error", "the member has been permanently removed from the cluster"),
            self.ownID,
            .text("detail", detail)
        )
    }
}

/// The state that the server log reported last; etcd's messages name the old value beside the new one.
struct LoggedState {
    var leader: UInt64 = 0
    var clusterVersion: String?
}
