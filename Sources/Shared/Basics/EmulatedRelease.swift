/// The release of etcd that `ternd` reports for each `compat-version`.
package enum EmulatedRelease: String, CaseIterable, Sendable {
    case v35 = "3.5.30"
    case v36 = "3.6.14"
    case v37 = "3.7.1"
}
