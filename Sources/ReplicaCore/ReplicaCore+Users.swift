import EtcdAPI
import MVCC
import Raft

/// What stands between the cluster's permissions and this member's clients.
struct Access {
    /// Whether permissions are in force, which nobody here can check.
    var hasPermissions = false
    /// Whether any read was answered since the start.
    var hasServed = false
}

/// Users and roles, which only members of etcd's in the same cluster can change.
extension ReplicaCore {
    func applyToUsers(_ request: InternalRaftRequest.Request, _ entry: Entry) {
        do throws(ClusterError) {
            try UserRows.apply(request, to: &self.keyspace.store)
        } catch {
            return self.refuse(
                entry,
                "changes users or roles: \(error); have etcd take this member's place"
            )
        }
        self.notePermissions()
    }

    /// Whether a request is carried out, as members of etcd's decide it while permissions are in force.
    ///
    /// The member stops where it cannot tell: it would come to other rows than they.
    func permits(_ logged: InternalRaftRequest, _ entry: Entry) -> Bool {
        guard self.access.hasPermissions, let request = logged.request else { return true }
        do throws(ClusterError) {
            let verdict = try UserRows.allows(request, by: logged.header, self.keyspace.store)
            if let verdict { return verdict }
            self.refuse(
                entry,
                "was written while authentication was enabled, and this version cannot check who may"
                    + " do what: \(StopReason.replacement)"
            )
        } catch {
            self.refuse(entry, "depends on users or roles: \(error)")
        }
        return false
    }

    /// Looks up whether permissions are in force, and stops if clients are being served.
    ///
    /// A member that starts goes on until the first read: they may have been lifted again by an entry
    /// that it has yet to apply.
    func notePermissions() {
        self.access.hasPermissions = UserRows.areInForce(self.keyspace.store)
        if self.access.hasServed { _ = self.mayServe() }
    }

    /// Whether clients may be answered; the member stops when they may not, since it would give everybody
    /// what the others refuse.
    func mayServe() -> Bool {
        self.access.hasServed = true
        guard self.access.hasPermissions else { return true }
        self.stop(
            .entryNotUnderstood(
                "authentication is enabled in this cluster, and this version cannot check who may do"
                    + " what: disable it, or have etcd take this member's place"
            )
        )
        return false
    }
}
