import Clusters
import Platform

/// The `ternctl` program, which restores and converts data directories for both stores.
enum Ternctl {
    /// Its executable: beside this program, or else in PATH.
    static func path() throws -> String {
        let beside = StoreBinary.SearchPath.ownDirectory.map { "\($0)/ternctl" }
        let found = [beside, "ternctl"].lazy.compactMap { $0.flatMap { Executables.find($0) } }
            .first
        guard let found else {
            throw ControlError(
                "ternctl is neither beside tern nor in PATH; install it in the same directory as tern"
            )
        }
        return found
    }
}
