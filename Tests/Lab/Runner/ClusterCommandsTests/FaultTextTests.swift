import ClusterCommands
import Faults
import Testing

@Suite struct FaultTextTests {
    private static let blind = ProbeResult(
        phase: .during,
        name: "link n1>n3",
        preventedBy: "fault 8 (kill n3) interferes",
        seen: "rule active, 0 bytes passed"
    )

    private func done(_ probes: [ProbeResult], isVerbose: Bool = true) -> [String] {
        let record = FaultRecord(
            id: 9,
            fault: .ring,
            resolved: ["n1>n3"],
            requestedStart: 0,
            probes: probes,
            outcome: FaultRecord.outcome(of: probes)
        )
        return FaultText.injected(record, for: nil, isVerbose: isVerbose).split(separator: "\n")
            .map(String.init)
    }

    private func probe(_ name: String, _ detail: String, passed: Bool = true) -> ProbeResult {
        ProbeResult(phase: .during, name: name, passed: passed, detail: detail)
    }

    @Test func `a probe that could not ask is not called ok`() {
        let seen = self.probe("link n1>n2", "did not answer within 300 ms")
        let blind = Self.blind
        let lines = self.done([seen, blind])
        #expect(lines[0] == "ring → n1, n3 took effect (1 of 2 probes could run).")
        #expect(lines[2] == "  during  link n1→n2  ok      did not answer within 300 ms")
        #expect(lines[3] == "  during  link n1→n3  --      \(blind.detail)")
        #expect(self.done([seen])[0] == "ring → n1, n3 took effect.")
    }

    @Test func `only failed probes are shown by default`() {
        let passed = self.probe("link n1>n2", "did not answer")
        #expect(
            self.done([passed], isVerbose: false) == [
                "ring → n1, n3 took effect.", "Fault 9 lasts until tern heal 9.",
            ]
        )
        let failed = self.probe("link n1>n3", "answered", passed: false)
        let lines = self.done([passed, failed], isVerbose: false)
        #expect(lines.count == 3 && lines[1].contains("link n1→n3"), "\(lines)")
    }

    @Test func `an isolation until a snapshot shows only the link probes that failed`() throws {
        let link = self.probe("link n1>n3", "did not answer")
        let snapshot = self.probe("snapshot n3", "n3 installed a snapshot")
        var record = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "isolate n3 --until snapshot"),
            requestedStart: 0,
            requestedEnd: 11_751_000_000,
            effectiveStart: 1_000_000,
            effectiveEnd: 11_751_500_000,
            probes: [link, snapshot]
        )
        #expect(
            FaultText.injected(record, for: nil)
                == "isolate n3 --until snapshot: done after 11.8 s\n  n3 installed a snapshot"
        )
        record.probes[0] = self.probe("link n1>n3", "answered", passed: false)
        record.outcome = .ineffective
        #expect(
            FaultText.injected(record, for: nil).contains(
                "FAILED after 11.8 s\n  link n1→n3: answered\n"
            )
        )
    }

    @Test func `a fault that no probe could ask about is only in force by the rules`() {
        let blind = Self.blind
        #expect(
            self.done([blind])[0] == "ring → n1, n3 is active, but was not seen to take effect."
        )
        let failed = self.probe("link n1>n2", "answered in 0.4 ms", passed: false)
        #expect(self.done([blind, failed])[0] == "ring → n1, n3 DID NOT TAKE EFFECT.")
    }
}
