import EtcdAPI

/// What `endpoint status` prints.
struct StatusAnswer {
    private let all: [(endpoint: String, value: StatusResponse)]
    /// With them the table also has each one's leader by name, and its lag.
    var members: [Member]?

    init(_ all: [(endpoint: String, value: StatusResponse)]) {
        self.all = all
    }

    var answer: Answer {
        Answer(
            simple: self.table.list,
            fields: { lines in for one in self.all { Self.fields(one.endpoint, one.value, &lines) }
            },
            json: { $0.responses(self.all, .statusResponse, as: "Status") },
            table: self.table
        )
    }

    private var table: Table {
        var table = Table(
            headings: [
                "endpoint", "ID", "version", "storage version", "db size", "in use",
                "percentage not in use", "quota", "is leader", "is learner", "raft term",
                "raft index",
                "raft applied index", "errors", "downgrade target version", "downgrade enabled",
            ],
            rows: self.all.map(Self.row)
        )
        guard let members = self.members else { return table }
        let committed = self.all.map(\.value.raftIndex).max() ?? 0
        table.headings += ["leader", "lag"]
        table.rows = zip(table.rows, self.all.map(\.value)).map { row, status in
            let name = members.first { $0.id == status.leader }?.name
            let leader = name ?? (status.leader == 0 ? "none" : String(status.leader, radix: 16))
            return row + [leader, "\(committed - min(committed, status.raftAppliedIndex))"]
        }
        return table
    }

    private static func row(_ endpoint: String, _ status: StatusResponse) -> [String] {
        let id = status.header?.memberID ?? 0
        let used =
            status.dbSize > 0 ? Int128(status.dbSizeInUse) * 100 / Int128(status.dbSize) : 100
        return [
            endpoint, String(id, radix: 16), status.version, status.storageVersion,
            Spelling.size(status.dbSize), Spelling.size(status.dbSizeInUse), "\(100 - used)%",
            Spelling.size(status.dbSizeQuota), "\(status.leader == id)", "\(status.isLearner)",
            "\(status.raftTerm)", "\(status.raftIndex)", "\(status.raftAppliedIndex)",
            status.errors.joined(separator: ", "), status.downgradeInfo?.targetVersion ?? "",
            "\(status.downgradeInfo?.enabled ?? false)",
        ]
    }

    private static func fields(_ endpoint: String, _ status: StatusResponse, _ lines: inout Lines) {
        lines.fields(status.header)
        lines.field("Version", quoting: status.version.utf8)
        lines.field("StorageVersion", quoting: status.storageVersion.utf8)
        lines.field("DBSize", status.dbSize)
        lines.field("DBSizeInUse", status.dbSizeInUse)
        lines.field("DBSizeQuota", status.dbSizeQuota)
        lines.field("Leader", status.leader)
        lines.field("IsLearner", status.isLearner)
        lines.field("RaftIndex", status.raftIndex)
        lines.field("RaftTerm", status.raftTerm)
        lines.field("RaftAppliedIndex", status.raftAppliedIndex)
        lines.field("Errors", "[\(status.errors.joined(separator: " "))]")
        lines.field("Endpoint", quoting: endpoint.utf8)
        lines.field(
            "DowngradeTargetVersion",
            quoting: (status.downgradeInfo?.targetVersion ?? "").utf8
        )
        lines.field("DowngradeEnabled", status.downgradeInfo?.enabled ?? false)
        lines.add()
    }
}
