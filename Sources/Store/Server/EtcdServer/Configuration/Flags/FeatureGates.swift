import Basics
import StoreBasics

/// The features of etcd 3.6 and later that `--feature-gates` switches, as in "CompactHashCheck=true".
struct FeatureGates {
    /// One feature, and the flag that switched it before there were gates.
    private struct Gate {
        let name: String
        let isBeta: Bool
        let oldFlag: String?

        init(_ name: String, isBeta: Bool = false, oldFlag: String? = nil) {
            self.name = name
            self.isBeta = isBeta
            self.oldFlag = oldFlag
        }
    }

    /// Includes a gate that is proposed for etcd 3.8; a defragmentation never blocks `ternd`.
    private static let all = Self.from37 + [Gate("NonBlockingDefrag", isBeta: true)]

    private static let from37 =
        Self.from36 + [Gate("FastLeaseKeepAlive", isBeta: true), Gate("PriorityRequest")]

    private static let from36 = [
        Gate("CompactHashCheck", oldFlag: "experimental-compact-hash-check-enabled"),
        Gate("InitialCorruptCheck", oldFlag: "experimental-initial-corrupt-check"),
        Gate("LeaseCheckpoint", oldFlag: "experimental-enable-lease-checkpoint"),
        Gate("LeaseCheckpointPersist", oldFlag: "experimental-enable-lease-checkpoint-persist"),
        Gate("SetMemberLocalAddr"),
        Gate("StopGRPCServiceOnDefrag", oldFlag: "experimental-stop-grpc-service-on-defrag"),
        Gate(
            "TxnModeWriteWithSharedBuffer",
            isBeta: true,
            oldFlag: "experimental-txn-mode-write-with-shared-buffer"
        ),
    ]

    /// The features that `ternd` implements.
    private static let effective = [
        "CompactHashCheck", "InitialCorruptCheck", "LeaseCheckpoint", "LeaseCheckpointPersist",
    ]

    struct State: Equatable, Sendable {
        let name: String
        let stage: String
        let isOn: Bool
    }

    /// Every feature; one that has no effect here is off.
    static func states(in values: FlagValues) -> [State] {
        (values.compatibility == .v37 ? self.from37 : self.from36).map { gate in
            State(
                name: gate.name,
                stage: gate.isBeta ? "BETA" : "ALPHA",
                isOn: values.hasFeature(gate.name) && self.effective.contains(gate.name)
            )
        }
    }

    /// Switches of all features of one stage at once.
    private static let stages = ["AllAlpha": false, "AllBeta": true]

    static func gate(insteadOf flag: String) -> String? {
        self.all.first { $0.oldFlag == flag }?.name
    }

    fileprivate static func oldFlag(of gate: String) -> String? {
        self.all.first { $0.name == gate }?.oldFlag
    }

    private var switched: [String: Bool] = [:]

    /// Reads "Name=true,Other=false"; a text that was refused switches nothing.
    init(_ text: String) {
        guard Self.refusal(of: text) == nil else { return }
        for (name, word) in Self.assignments(text) {
            self.switched[name] = GoValue.boolean(word ?? "")
        }
    }

    /// Those that the text names and that switch nothing here.
    var idle: [String] {
        Self.all.map(\.name).filter {
            self.names($0) && !Self.effective.contains($0)
        }
    }

    /// Whether the text names the feature itself.
    func names(_ gate: String) -> Bool { self.switched[gate] != nil }

    /// Whether a feature is on, by its own switch or its stage's; nil when neither was touched.
    fileprivate func isOn(_ gate: String) -> Bool? {
        let isBeta = Self.all.contains { $0.name == gate && $0.isBeta }
        return self.switched[gate] ?? self.switched[isBeta ? "AllBeta" : "AllAlpha"]
    }

    static func refusal(of text: String) -> String? {
        for (name, word) in self.assignments(text) {
            guard let word else { return "missing bool value for \(name)" }
            guard GoValue.boolean(word) != nil else { return "invalid value of \(name)=\(word)" }
            guard self.stages[name] != nil || self.all.contains(where: { $0.name == name }) else {
                let known = self.all.map(\.name).joined(separator: ", ")
                return "unrecognized feature gate: \(name); known gates: \(known)"
            }
        }
        return nil
    }

    private static func assignments(_ text: String) -> [(name: String, word: String?)] {
        text.split(separator: ",").map { part in
            let halves = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (String(halves[0]).trimmed, halves.count == 2 ? String(halves[1]).trimmed : nil)
        }
    }
}

extension FlagValues {
    /// Whether a feature is asked for, by its gate or else by the flag that came before it.
    func hasFeature(_ gate: String) -> Bool {
        FeatureGates(self["feature-gates"]).isOn(gate)
            ?? FeatureGates.oldFlag(of: gate).map(self.boolean) ?? false
    }
}
