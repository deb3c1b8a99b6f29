package import YAMLFiles
import Clusters
import Basics
import ClusterModel
import TerminalText

/// The cluster file of a local copy of an operator's cluster.
///
/// Only the values of known tuning flags are copied, so that no address, path or secret is.
package struct ImportedCluster {
    /// The flags whose values etcd's YAML gives in nanoseconds.
    private static let durations: Set<Substring> = [
        "backend-batch-interval", "compact-hash-check-time", "compaction-sleep-interval",
        "corrupt-check-time", "downgrade-check-time",
        "grpc-keepalive-interval", "grpc-keepalive-min-time", "grpc-keepalive-timeout",
        "raft-read-timeout", "raft-write-timeout",
        "warning-apply-duration", "warning-unary-request-duration",
        "watch-progress-notify-interval",
    ]
    private static let tuning = Self.durations.union([
        "auth-token-ttl", "auto-compaction-mode", "auto-compaction-retention",
        "backend-batch-limit", "backend-bbolt-freelist-type",
        "bcrypt-cost", "bootstrap-defrag-threshold-megabytes", "cipher-suites",
        "compaction-batch-limit", "election-timeout", "enable-grpc-gateway",
        "enable-v2", "feature-gates", "heartbeat-interval", "initial-election-tick-advance",
        "max-concurrent-streams", "max-learners",
        "max-request-bytes", "max-snapshots", "max-txn-ops", "max-wals", "metrics", "pre-vote",
        "quota-backend-bytes",
        "snapshot-catchup-entries", "snapshot-count", "strict-reconfig-check", "tls-max-version",
        "tls-min-version", "unsafe-no-fsync",
    ])

    private static let zonesHint =
        "# If the members are in several zones:\n# zones: {names: [a, b, c], roundTrip: 2ms, bandwidth: 1gbit}\n"
    private static let runtime = ["GOGC", "GOMAXPROCS", "GOMEMLIMIT"]

    /// What the user should know about the copy; they are also comments in the file.
    package private(set) var notes: [String]
    private let configuration: MemberConfiguration
    private var keys: [(String, JSONText)]
    private var flags: [String: String] = [:]
    private var dropped: Set<String> = []

    package init(files: [String], name: String, nodes: Int?) throws(YAMLError) {
        self.configuration = try MemberConfiguration(files: files)
        guard !self.configuration.settings.isEmpty else {
            throw YAMLError([
                YAMLProblem(
                    .none(in: files[0]),
                    "there is no etcd setting in \(files.joined(separator: ", "))"
                )
            ])
        }
        self.notes = self.configuration.notes
        self.keys = [
            ("apiVersion", .string("tern/v1")), ("kind", .string("Cluster")),
            ("name", .string(name)),
        ]
        self.countMembers(nodes)
        try self.copyTuning()
        self.copySecurity()
        self.dropped.formUnion(
            self.configuration.variables.filter {
                $0.name.hasPrefix("GO")
                    && (!Self.runtime.contains($0.name) || $0.value.contains("$"))
            }.map(\.name)
        )
        if let version = self.configuration.version {
            self.notes.append(
                "The original runs etcd \(version); set store.binary to test that release."
            )
        }
    }

    package var text: String {
        let runtime = Self.runtime.compactMap { name in
            self.configuration.variables.last { $0.name == name && !$0.value.contains("$") }.map {
                (name, $0.value)
            }
        }
        let parts = [
            ("flags", JSONText.settings(self.flags.sorted { $0.key < $1.key })),
            ("environment", JSONText.settings(runtime)),
        ]
        let store = parts.compactMap { key, value in value.map { (key, $0) } }
        let comments =
            ["A local copy, with the lab's own names, addresses, directories and certificates."]
            + self.notes
            + (self.dropped.isEmpty
                ? [] : ["Dropped: \(self.dropped.sorted().joined(separator: ", "))."])
        return comments.flatMap {
            TextWrap.wrapped("# " + UnitText.comment($0)).split(separator: "\n")
        }.map { "# \($0.drop { "# ".contains($0) })\n" }.joined()
            + JSONText.object(self.keys + (store.isEmpty ? [] : [("store", .object(store))])).yaml
            + Self.zonesHint
    }

    private func values(_ name: String) -> [String] {
        self.configuration.settings.filter { $0.name == name }.map(\.value)
    }

    private mutating func countMembers(_ nodes: Int?) {
        let names = Set(
            self.values("initial-cluster").flatMap { $0.split(separator: ",") }.map {
                $0.drop(while: \.isWhitespace).prefix { $0 != "=" }
            }
        )
        self.keys.append(("members", .integer(nodes ?? max(1, names.count))))
        guard nodes == nil else { return }
        if names.count < 2 {
            self.notes.append(
                "The input lists no other member (a first kubeadm node never does); --nodes sets the count."
            )
        } else if self.values("initial-cluster-state").contains("existing") {
            self.notes.append(
                "The input may lack members that joined later; --nodes sets the count."
            )
        }
    }

    private mutating func copyTuning() throws(YAMLError) {
        for (name, all) in Dictionary(grouping: self.configuration.settings, by: \.name).sorted(
            by: { $0.key < $1.key })
        {
            let stem = name.trimmingPrefix("experimental-")
            let source = all.map(\.source).max()
            let strongest = all.filter { $0.source == source }
            guard Self.tuning.contains(stem) || MemberStore.gates[name] != nil,
                let setting = strongest.last
            else {
                let isReplaced =
                    ClusterSpec.automaticFlags.contains(name)
                    || ClusterSpec.derivedFlags.contains { $0.flag == name }
                if !isReplaced { self.dropped.insert(name) }
                continue
            }
            guard setting.value.wholeMatch(of: /[\w.,=-]+/) != nil else {
                throw YAMLError([
                    YAMLProblem(
                        setting.position,
                        "\(name) has no plain value; replace any variable or template in it"
                    )
                ])
            }
            if strongest.contains(where: { $0.value != setting.value }) {
                self.notes.append("The input has several values of \(name); the last one is used.")
            }
            let isNanoseconds = Self.durations.contains(stem) && Int(setting.value) != nil
            self.flags[name] = setting.value + (isNanoseconds ? "ns" : "")
        }
        // The lab translates the older form of a feature gate for every release.
        var gates: [Substring] = []
        for gate in self.flags["feature-gates"]?.split(separator: ",") ?? [] {
            let flag = MemberStore.gates.first { gate.hasPrefix("\($0.value)=") }
            if let flag {
                self.flags[flag.key] = String(gate.dropFirst(flag.value.count + 1))
            } else {
                gates.append(gate)
            }
        }
        self.flags["feature-gates"] = gates.isEmpty ? nil : gates.joined(separator: ",")
    }

    private mutating func copySecurity() {
        let secure = MemberPort.allCases.filter { port in
            let urls = self.values("listen-\(port.rawValue)-urls")
            return urls.isEmpty
                ? !self.values(port.flag("cert-file")).isEmpty
                : urls.contains { $0.contains("https:") }
        }
        let mutual = secure.filter { !self.values($0.flag("trusted-ca-file")).isEmpty }
        guard !secure.isEmpty else {
            for name in ["cipher-suites", "tls-max-version", "tls-min-version"]
            where self.flags.removeValue(forKey: name) != nil { self.dropped.insert(name) }
            return
        }
        if mutual.isEmpty {
            self.keys.append(("scheme", .string("https")))
            for port in MemberPort.allCases {
                self.flags[port.flag("auto-tls")] = "true"
            }
        } else {
            self.keys.append(("tls", .string("auto")))
        }
        if secure.count == 1 || mutual.count == 1 {
            self.notes.append(
                "Clients and peers are secured differently; the copy uses the stronger mode for both."
            )
        }
    }
}
