package import Histories

/// A step that an assessment has planned, with its subject and its plain description.
package struct AssessedStep: RunEvent, Hashable {
    package enum Topic: String, Sendable {
        case member, zone, leaderDisk, followerDisk, allDisks, restart, replace, defrag
        case backup, restore, upgrade, downgrade, power
    }

    package static let eventName = "assessed"

    /// The text of its fault, which no other step has.
    package var fault: String
    package var topic: Topic
    /// Such as "The leader crashes".
    package var title: String
    /// For a slow disk, the time that is added to each sync, in nanoseconds.
    package var syncTime: Int64?
    /// For an upgrade to etcd, the new release.
    package var release: String?

    package init(
        _ fault: String,
        _ topic: Topic,
        _ title: String,
        syncTime: Int64? = nil,
        release: String? = nil
    ) {
        self.fault = fault
        self.topic = topic
        self.title = title
        self.syncTime = syncTime
        self.release = release
    }

    package init?(_ event: LabEvent) {
        guard let fault = event["step"], let topic = event["topic"].flatMap(Topic.init) else {
            return nil
        }
        self.init(
            fault,
            topic,
            event["title"] ?? fault,
            syncTime: event.number("syncTime"),
            release: event["release"]
        )
    }

    package var fields: [LabEvent.Field] {
        .present([
            "step": self.fault, "topic": self.topic.rawValue, "title": self.title,
            "syncTime": self.syncTime, "release": self.release,
        ])
    }
}
