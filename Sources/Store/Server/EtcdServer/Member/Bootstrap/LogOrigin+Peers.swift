import HTTP
import ReplicaCore

extension LogOrigin {
    /// Sent with `GET /members`; etcd never sends it.
    static let header = "X-Tern-Log-Origin"

    init?(_ response: HTTPResponse) {
        self.init(rawValue: response.header(Self.header) ?? "")
    }

    /// The error of a member of this origin whose cluster has the other one.
    func mismatch(in directory: String) -> String {
        switch self {
        case .empty:
            "the cluster was restored from a backup, but \(directory) was not: empty it and restore "
                + "the same backup there, or \(StopReason.replacement)"
        case .restored:
            "\(directory) was restored from a backup, but the other members run without its data: "
                + "stop them, and restore the same backup on every member"
        }
    }
}
