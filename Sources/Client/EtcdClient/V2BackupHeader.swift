/// The header of `/version` by which a member tells whether its snapshot would have data of API v2.
///
/// etcd and `ternd` 0.6.0 do not send it, and their snapshots omit that data.
package enum V2BackupHeader {
    package static let name = "X-Tern-V2-Backup"

    package static func value(hasData: Bool) -> String { hasData ? "1" : "0" }

    /// Nil for a member that did not send it.
    package static func hasData(_ value: String?) -> Bool? {
        value.map { $0 == Self.value(hasData: true) }
    }
}
