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

    /// Refuses a directory whose files are not all in place; modifies nothing.
    ///
    /// A member that bootstrapped there would have the ids of the restored member and none of its keys.
    package func check() throws {
        let isInPlace =
            try MemberDirectory.holdsMember(dataDirectory: self.data, walDirectory: self.wal)
            && Files.exists("\(self.data)/member/snap/db")
            && !Files.exists("\(self.staging)/member")
        let markers = [self.staging, self.wal.map { "\($0).\(RestoreSite.stagingName)" }]
            .compactMap { $0 }.filter(Files.exists)
        guard !isInPlace, !markers.isEmpty else { return }
        throw DataError(
            "a restore or copy into \(self.data) has not finished: run that command again, or remove"
                + " \(markers.joined(separator: " and ")) to start without its data"
        )
    }

    /// Makes the last renames durable and removes the marker, under the member's lock.
    package func finish() throws {
        guard Files.exists(self.staging) else { return }
        try Files.syncDirectory(self.data)
        if let wal = self.wal { try Files.syncDirectory(Files.parent(of: wal)) }
        try Files.remove(self.staging)
    }
}
