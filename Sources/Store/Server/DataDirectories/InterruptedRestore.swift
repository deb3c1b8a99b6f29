import Backends
import Platform

/// A starting member's handling of a restore or copy that was killed; see `RestoreSite`.
package struct InterruptedRestore {
    private let data: String
    private let wal: String?

    package init(dataDirectory: String, walDirectory: String?) throws {
        self.data = dataDirectory
        self.wal = try walDirectory.map(Files.absolute)
    }

    private var staging: String { "\(self.data)/\(RestoreSite.stagingName)" }
    private var hasStagedMember: Bool { Files.exists("\(self.staging)/member") }

    /// Refuses a directory whose files are not all in place; modifies nothing.
    ///
    /// A member that bootstrapped there would have the ids of the restored member and none of its keys.
    ///
    /// - Returns: A warning about staged files beside a member that does not come from them.
    package func check() throws -> String? {
        let markers = [self.staging, self.wal.map { "\($0).\(RestoreSite.stagingName)" }]
            .compactMap { $0 }.filter(Files.exists)
        guard !markers.isEmpty else { return nil }
        let member = "\(self.data)/member"
        let manifest = RestoreManifest(in: self.staging)
        if Files.exists("\(member)/snap/db") {
            if !self.hasStagedMember,
                try MemberDirectory.holdsMember(dataDirectory: self.data, walDirectory: self.wal)
            {
                return nil
            }
            // A restore writes its manifest before it puts a database in place.
            guard manifest != nil else {
                return "ignoring the files of an unfinished restore or copy; remove"
                    + " \(markers.joined(separator: " and "))"
            }
        }
        let leftovers = markers + (manifest?.covers(member) == true ? [member] : [])
        throw DataError(
            "a restore or copy into \(self.data) has not finished: run that command again, or remove"
                + " \(leftovers.joined(separator: " and ")) to start without its data"
        )
    }

    /// Makes the last renames durable and removes the marker, under the member's lock.
    package func finish() throws {
        guard Files.exists(self.staging), !self.hasStagedMember else { return }
        try Files.syncDirectory(self.data)
        if let wal = self.wal { try Files.syncDirectory(Files.parent(of: wal)) }
        try Files.remove(self.staging)
    }
}
