package import Basics
package import ClusterModel
import TerminalText

/// The parts of a cluster that stand for those of a real one.
extension ResolvedCluster {
    /// The limits that the lab enforces; only its own launcher can.
    package var enforcedContainer: Container? { self.usesSystemd ? nil : self.container }

    /// The differences from the real cluster that the file cannot show, in sentences.
    package var differences: [String] {
        var sentences: [String] = []
        if self.hasSubstituteRelease, let release = self.release {
            let store = StoreName.text(self.original.stores[0].recordedName)
            if release == EtcdRelease.unknown {
                sentences.append(
                    "The etcd release of your cluster is unknown, and this copy runs \(store). Set it in store.release."
                )
            } else {
                let canFetch = self.storeKind.has(.goBackend) && EtcdRelease(release)?.patch != nil
                sentences.append(
                    "Your cluster runs etcd \(release), but this copy runs \(store)."
                        + (canFetch ? " Get your release with tern fetch \(release)." : "")
                )
            }
        }
        if let flags = self.omittedFlags {
            sentences.append(
                "The copy runs without the flags that its release lacks: \(flags.joined(separator: ", "))."
            )
        }
        if self.container != self.enforcedContainer {
            sentences.append(
                "The container's probes and memory limit are not enforced under systemd."
            )
        }
        return sentences
    }

    /// The metrics listener that the lab adds for a container's probes; nil if it adds none.
    ///
    /// It has the client port's number on a second loopback address, so it needs no port of its own.
    package func probedMetricsURL(of member: ResolvedMember) -> MemberURL? {
        let probes = [self.enforcedContainer?.startupProbe, self.enforcedContainer?.livenessProbe]
        guard probes.contains(where: { $0?.port == .metrics }), self.storeKind.has(.likeEtcd),
            member.listenClientURL.host == "127.0.0.1", member.networkNumber == nil,
            member.setting("listen-metrics-urls") == nil
        else { return nil }
        return MemberURL(.http, "127.0.0.2", member.listenClientURL.port)
    }
}
