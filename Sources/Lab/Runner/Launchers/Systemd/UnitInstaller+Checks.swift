import Basics
package import ClusterModel
import Clusters

extension UnitInstaller {
    /// The reason why the host could not run a member with its flags, or take backups; nil if it can.
    package func obstacleToStarting(_ member: ResolvedMember) async throws -> String? {
        let store = self.cluster.store(of: member)
        var checks = [self.backupObstacleScript]
        if let user = self.cluster.systemd.user.map({ ShellWord.quoted($0) }), !self.isPersistent {
            checks.append(
                "id \(user) >/dev/null 2>&1 || echo there is no user \(user)'; create it'"
            )
        }
        let address = member.listenPeerURL.host
        if !member.isLocal, member.listenPeerURL.isAddress, !address.contains(":"),
            !member.listenPeerURL.isWildcard, !MemberURL.isLoopback(address)
        {
            checks.append(
                "grep -A 1 -Fw -e '-- \(address)' /proc/net/fib_trie | grep -q '/32 host' ||"
                    + " echo 'the host does not have the address \(address); correct the cluster file'"
            )
        }
        if self.cluster.hasBuiltInStore {
            if self.cluster.executable(of: member) == store.binary {
                let trial = ShellWord.line([store.binary] + store.trialArguments(for: member))
                checks.append("output=$(\(trial) 2>&1) || printf '%s\\n' \"$output\"")
            } else if let objection = try store.objection(to: member) {
                return "\(store.binary) rejects the flags of \(member.name): \(objection)"
            }
        }
        let output = try await self.shell.run(
            checks.joined(separator: "\n"),
            for: "checking \(member.name)"
        )
        return output.split(separator: "\n").first.map {
            "\(member.name) cannot run on \(self.shell.name): \($0)"
        }
    }

    /// A clause if another server has a port of a member that is not running; otherwise nil.
    package func obstacleToListening(_ member: ResolvedMember) async throws -> String? {
        let output = try await self.shell.run(
            ListeningPorts.command,
            for: "listing the ports in use"
        )
        return ListeningPorts(output).first(of: member).map {
            "port \($0) on \(self.shell.name) is in use; list \(member.name) with other ports in the cluster file, and apply the file"
        }
    }

    /// The reason why the account of a member could not reach its directories; nil if it can.
    package func obstacleToEntering(_ member: ResolvedMember) async throws -> String? {
        let settings = self.cluster.systemd
        let plan = StoragePlan(member, of: self.cluster, mark: nil)
        let lacksCapabilities =
            settings.isHardened && plan.hardening.contains("CapabilityBoundingSet=")
        guard settings.user != nil || lacksCapabilities && !member.isLocal, !self.shell.isUser
        else { return nil }
        let user = settings.user ?? "root"
        let script = """
            user=\(ShellWord.quoted(user)) group=\(ShellWord.quoted(settings.group ?? ""))
            # An account that is yet to be created has the rights of any other.
            id "$user" >/dev/null 2>&1 || user=nobody
            getent group "$group" >/dev/null || group=$(id -g "$user")
            enters() {
                setpriv --reuid "$user" --regid "$group" --init-groups \(lacksCapabilities ? "--inh-caps=-all --bounding-set=-all" : "") \\
                    sh -c 'cd "$1"' sh "$1" 2>/dev/null
            }
            enters / || exit 0
            for path in \(ShellWord.line(plan.parents)); do
                until [ -d "$path" ]; do path=$(dirname "$path"); done
                enters "$path" || stat -c '%n, which has the owner %U and the mode %a' "$path"
            done
            """
        let output = try await self.shell.run(script, for: "checking \(member.name)")
        return output.split(separator: "\n").first.map {
            "\(member.name) cannot run on \(self.shell.name): the account \(user)\(user == "root" ? ", without capabilities," : "") has no permission"
                + " to enter \($0); set systemd.user to that owner, or choose a dataDirectory elsewhere"
        }
    }
}
