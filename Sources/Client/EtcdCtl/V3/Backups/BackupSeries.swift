import Basics

/// The backups that `snapshot rotate` has taken of one history of a cluster, and may delete.
///
///     {"version": 1, "clusterID": HEX, "revision": N, "refusal": SENTENCE or null,
///      "files": [{"name": NAME, "checksum": HEX, "keys": N, "pinned": BOOLEAN}, ...]}
struct BackupSeries {
    struct Entry: Equatable {
        let name: String
        /// The SHA-256 at the end of the file.
        let checksum: String
        let keys: Int
        /// Whether it is exempt from rotation, because a wipe may have followed it.
        var isPinned = false
    }

    let clusterID: String
    /// The revision of the newest backup, even if its file is gone.
    var revision: Int64
    /// The evidence of a wipe or a restore.
    ///
    /// It is permanent, because later writes can hide it.
    var refusal: String?
    /// In the order of their creation, which no clock affects.
    var entries: [Entry] = []

    /// Pins a backup unless one with more keys is pinned, so that there is at most one extra file.
    mutating func pin(_ entry: Entry) -> Bool {
        if self.entries.contains(where: { $0.isPinned && $0.keys >= entry.keys }) { return false }
        for index in self.entries.indices {
            self.entries[index].isPinned = self.entries[index].name == entry.name
        }
        return true
    }

    func surplus(keeping count: Int) -> [Entry] {
        self.entries.dropLast(count).filter { !$0.isPinned }
    }

    var json: JSONText {
        let files = self.entries.map { entry in
            JSONText.object([
                ("name", .string(entry.name)), ("checksum", .string(entry.checksum)),
                ("keys", .integer(entry.keys)), ("pinned", .boolean(entry.isPinned)),
            ])
        }
        return .object([
            ("version", .integer(Self.version)), ("clusterID", .string(self.clusterID)),
            ("revision", .integer(self.revision)),
            ("refusal", self.refusal.map(JSONText.string) ?? .null), ("files", .array(files)),
        ])
    }

    private static let version: Int64 = 1
}

extension BackupSeries {
    init?(_ json: JSONText) {
        self.clusterID = json["clusterID"].text
        self.revision = json["revision"].whole
        self.refusal = json["refusal"].isNull ? nil : json["refusal"].text
        self.entries = json["files"].items.map { file in
            Entry(
                name: file["name"].text,
                checksum: file["checksum"].text,
                keys: Int(file["keys"].whole),
                isPinned: file["pinned"].isTrue
            )
        }
        guard json["version"].whole == Self.version, !self.clusterID.isEmpty, self.revision > 0,
            self.entries.allSatisfy({ BackupDirectory.number(in: $0.name) != nil })
        else { return nil }
    }
}
