/// Where the lab keeps this user's clusters; `ternctl` looks there too.
package enum LabState {
    /// The socket of a cluster's supervisor, in the cluster's directory.
    package static let controlName = "control.sock"
    /// Names the cluster in the environment of what `tern exec` runs.
    package static let clusterVariable = "TERN_CLUSTER"

    /// The variable that stands for a flag of etcdctl.
    package static func variable(for flag: String) -> String {
        "ETCDCTL_" + flag.uppercased().replacing("-", with: "_")
    }

    /// The directory with one for each cluster.
    package static func root(environment: [String: String] = Environment.all()) -> String {
        let told = environment["XDG_STATE_HOME"].flatMap { $0.hasPrefix("/") ? $0 : nil }
        let root = told ?? "\(environment["HOME"] ?? "/root")/.local/state"
        return "\(root)/tern/clusters"
    }
}
