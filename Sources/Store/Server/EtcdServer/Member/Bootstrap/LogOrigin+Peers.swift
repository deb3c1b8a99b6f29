import HTTP
import ReplicaCore

extension LogOrigin {
    /// Sent with `GET /members`; etcd never sends it.
    static let header = "X-Tern-Log-Origin"

    init?(_ response: HTTPResponse) {
        self.init(rawValue: response.header(Self.header) ?? "")
    }

    static let wholeRestore =
        "to lose all of the cluster's writes that are not in the backup, stop every member first, "
        + "and then restore each"

    /// The error of a member of this origin whose cluster has the other one.
    ///
    /// The peer that answered may have missed this member's first start, so only the operator can rule it out.
    func mismatch(in directory: String) -> String {
        switch self {
        case .empty:
            "the cluster was restored from a backup, but \(directory) was not: if this member has "
                + "run since then, a restore would lose acknowledged writes, so "
                + "\(StopReason.replacement); if it has not, empty the directory and restore that "
                + "backup into it"
        case .restored:
            "\(directory) was restored from a backup, but the other members run without its data: "
                + "\(StopReason.replacement); \(Self.wholeRestore)"
        }
    }
}
