import BackupRules
import Basics

/// The format of `series.json`.
///
///     {"version": 2, "clusterID": HEX, "revision": N, "refusal": SENTENCE or null,
///      "files": [{"name": NAME, "checksum": HEX, "lostKeys": N, "baselineAge": N,
///                 "hasV2Data": BOOLEAN}, ...]}
///
/// In version 1, a file has `"keys": N` and `"pinned": BOOLEAN` instead of the two numbers. A pinned
/// backup had lost all of its keys. 0.6.0 neither writes nor reads `hasV2Data`.
extension BackupSeries {
    private static let version: Int64 = 2

    init?(_ json: JSONText) {
        self.init(clusterID: json["clusterID"].text, revision: json["revision"].whole)
        guard (1...Self.version).contains(json["version"].whole), !self.clusterID.isEmpty,
            self.revision > 0
        else { return nil }
        self.refusal = json["refusal"].isNull ? nil : json["refusal"].text
        for file in json["files"].items {
            guard let name = BackupName(file["name"].text),
                let age = UInt16(exactly: file["baselineAge"].whole)
            else { return nil }
            var entry = Entry(name: name.text, checksum: file["checksum"].text, day: name.day)
            entry.lostKeys = Int(file[file["pinned"].isTrue ? "keys" : "lostKeys"].whole)
            entry.baselineAge = Int(age)
            entry.hasV2Data = file["hasV2Data"].isTrue
            self.entries.append(entry)
        }
    }

    var json: JSONText {
        let files = self.entries.map { entry in
            JSONText.object([
                ("name", .string(entry.name)), ("checksum", .string(entry.checksum)),
                ("lostKeys", .integer(entry.lostKeys)),
                ("baselineAge", .integer(entry.baselineAge)),
                ("hasV2Data", .boolean(entry.hasV2Data)),
            ])
        }
        return .object([
            ("version", .integer(Self.version)), ("clusterID", .string(self.clusterID)),
            ("revision", .integer(self.revision)),
            ("refusal", self.refusal.map(JSONText.string) ?? .null), ("files", .array(files)),
        ])
    }
}
