import Basics
import StoreBasics

extension FlagValues {
    /// Throws the first thing that cannot be meant: one setting under two names, or a setting that
    /// another one makes impossible.
    func refuseContradictions() throws(ProgramError) {
        try self.refuseDoubles()
        try self.checkFeatures()
        try self.checkEncryption()
        try self.checkObservation()
    }

    /// Refuses words that etcd 3.6 no longer takes where it is shown, as any bad value on a command
    /// line; a file may say them, and nobody listens.
    func refuseOldWords() throws(ProgramError) {
        guard self.compatibility != .v35 else { return }
        for name in self.names {
            guard case .choice(let words, _)? = FlagTable.byName[name]?.kind,
                !words.contains(self[name])
            else { continue }
            let invalid = "invalid value \(GoValue.quoted(self[name]))"
            throw .usage(
                "\(invalid) for flag -\(name): \(invalid); "
                    + "etcd 3.6 takes \(words.joined(separator: ", "))"
            )
        }
    }

    private func refuseDoubles() throws(ProgramError) {
        let gates = FeatureGates(self["feature-gates"])
        for old in self.names {
            if let new = FlagTable.graduated(old), self.isGiven(new) {
                throw ProgramError(
                    "cannot set --\(old) and --\(new) at the same time, please use --\(new) only"
                )
            }
            if let gate = FeatureGates.gate(insteadOf: old), gates.names(gate) {
                throw ProgramError(
                    "cannot set --\(old) and --feature-gates=\(gate) at the same time, please use"
                        + " --feature-gates only"
                )
            }
        }
    }

    private func checkFeatures() throws(ProgramError) {
        if self.hasFeature("LeaseCheckpointPersist"), !self.hasFeature("LeaseCheckpoint") {
            throw ProgramError(
                "enabling feature gate LeaseCheckpointPersist requires enabling feature gate"
                    + " LeaseCheckpoint"
            )
        }
        if self.nanoseconds("compact-hash-check-time") <= 0 {
            throw ProgramError(
                "--compact-hash-check-time must be >0 (set to \(self["compact-hash-check-time"]))"
            )
        }
    }

    private func checkEncryption() throws(ProgramError) {
        if self.urls("listen-metrics-urls").contains(where: \.isSecure), self["cert-file"].isEmpty,
            !self.boolean("auto-tls")
        {
            throw ProgramError(
                "client TLS key/cert (--cert-file, --key-file) must be provided for metrics "
                    + "secure url"
            )
        }
        let versions = ["TLS1.2", "TLS1.3"]
        let (least, most) = (self["tls-min-version"], self["tls-max-version"])
        for version in [least, most] where !version.isEmpty && !versions.contains(version) {
            throw ProgramError(
                "unexpected TLS version \(GoValue.quoted(version)) (must be one of: TLS1.2, TLS1.3)"
            )
        }
        if !most.isEmpty, least > most {
            throw ProgramError("min version (\(least)) is greater than max version (\(most))")
        }
        if least == "TLS1.3", !self.list("cipher-suites").isEmpty {
            throw ProgramError("cipher suites cannot be configured when only TLS1.3 is enabled")
        }
    }

    private func checkObservation() throws(ProgramError) {
        let rate = self.integer("distributed-tracing-sampling-rate")
        if self.boolean("enable-distributed-tracing"), !(0...1_000_000).contains(rate) {
            throw ProgramError(
                "--distributed-tracing-sampling-rate must be between 0 and 1000000 (set to \(rate))"
            )
        }
        let streams = ["default", "stderr", "stdout", "systemd/journal"]
        let outputs = self.list("log-outputs")
        if self.boolean("enable-log-rotation"), outputs.count != 1 || streams.contains(outputs[0]) {
            throw ProgramError(
                "--enable-log-rotation needs a single file path as --log-outputs (set to"
                    + " \(outputs.joined(separator: ",")))"
            )
        }
    }
}
