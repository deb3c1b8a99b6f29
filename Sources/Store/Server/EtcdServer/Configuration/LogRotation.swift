import Basics

/// When the log's file gives way to a new one, and which old ones are kept.
package struct LogRotation: Sendable, Equatable {
    var bytesMax = 100 << 20
    /// How many old files are kept, and for how many days; 0 for no limit.
    var backupsMax = 0
    var daysMax = 0

    /// Reads `--log-rotation-config-json`, whose names are Go's in any case.
    init(json: String) throws(ProgramError) {
        guard !json.isEmpty else { return }
        var reader = JSONReader(Array(json.utf8))
        do throws(JSONError) {
            try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
                let name = name.lowercased()
                guard ["maxsize", "maxbackups", "maxage"].contains(name) else {
                    return try reader.skip()
                }
                if try reader.null() { return }
                let start = reader.position
                guard let written = Int(try reader.number()) else {
                    throw JSONError(expected: "a whole number", offset: start)
                }
                let number = min(max(0, written), 1 << 30)
                if name == "maxsize", number > 0 { self.bytesMax = number << 20 }
                if name == "maxbackups" { self.backupsMax = number }
                if name == "maxage" { self.daysMax = number }
            }
            try reader.end()
        } catch {
            throw ProgramError("invalid --log-rotation-config-json: \(error)")
        }
    }
}
