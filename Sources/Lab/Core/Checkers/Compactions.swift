package import Histories

/// The compactions that may have happened during a history.
package struct Compactions: Sendable {
    /// The store flag that turns automatic compaction on.
    package static let retentionFlag = "auto-compaction-retention"

    /// Whether the store, another client or an operator compacted without a recorded request.
    package let hasUnrecorded: Bool
    /// Whether an older `tern` recorded the run, and so omitted the store's environment.
    let isSettingUnknown: Bool
    private let requested: RunningMaximum
    private let firstCalls: [Int64: Int64]

    package init(of history: History) {
        var requests: [RunningMaximum.Entry] = []
        var revisions: Set<Int64> = []
        for (id, operation) in history.operations.enumerated() where operation.kind == .compaction {
            revisions.insert(operation.argument)
            if operation.outcome == .fail { continue }
            // Intervals are closed, so a request counts at the moment of its call.
            requests.append(
                .init(time: operation.call &- 1, value: operation.argument, operation: id)
            )
        }
        self.requested = RunningMaximum(requests)
        self.firstCalls = Dictionary(requests.map { ($0.value, $0.time) }, uniquingKeysWith: min)
        let setting = history[.autoCompaction]
        let retention = Self.field(retentions: history.values(ofFlag: Self.retentionFlag))
        let isAutomatic = (setting ?? retention.value) == Self.automatic.value
        let isByOperator = history.events.contains { event in
            event["compacts"].map { Int64($0).map(revisions.contains) != true } ?? false
        }
        self.hasUnrecorded = history.hasForeignWrites || isAutomatic || isByOperator
        self.isSettingUnknown = setting == nil && history[.run] != nil
    }

    /// The header field of a store that compacts by itself.
    package static let automatic = LabEvent.Field(HeaderKey.autoCompaction.rawValue, "yes")

    /// The header field for the members' values of `retentionFlag`, where zero means off.
    package static func field(retentions: [String]) -> LabEvent.Field {
        retentions.joined().contains { $0.isNumber && $0 != "0" }
            ? Self.automatic : LabEvent.Field(HeaderKey.autoCompaction.rawValue, "no")
    }

    /// Whether the store may have been compacted to a revision or beyond by a time.
    func mayReach(_ revision: Int64, by time: Int64) -> Bool {
        self.hasUnrecorded || self.requested.highest(before: time)?.value ?? 0 >= revision
    }

    /// Whether the store may have been compacted to exactly this revision by a time.
    func mayEqual(_ revision: Int64, by time: Int64) -> Bool {
        self.hasUnrecorded || self.firstCalls[revision] ?? .max < time
    }
}
