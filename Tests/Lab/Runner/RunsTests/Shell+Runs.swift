import Experiments
import Foundation
import Histories
import Platform
import Runs
import TestSupport
import Testing

extension Shell {
    /// A shell with the experiment file `try.yaml`, made of these lines.
    ///
    /// The canary does not slow down on a busy machine, and would crowd out a short workload.
    /// The seed is fixed, because a short run may by chance send all its reads during a fault.
    init(
        experiment: String,
        cluster: String = "three",
        hasCanary: Bool = false,
        seed: Int = 1
    ) throws {
        try self.init()
        let head =
            "apiVersion: tern/v1\nkind: Experiment\ncluster: \(cluster)\ncanary: \(hasCanary)\nseed: \(seed)\n"
        try self.write(head + experiment, to: "try.yaml")
    }

    /// Runs `try.yaml`, expects an exit status, and returns the history.
    func run(store: String, status: Int32 = 0) async throws -> History {
        let result = try await self.tern("run", "try.yaml", "--store", store)
        #expect(result.status == status, "\(result.output)\(result.errors)")
        return try self.history()
    }

    /// The directory of the newest run.
    var latest: RunDirectory {
        RunDirectory(existing: "\(self.scratch.path)/\(RunDirectory.root)/\(RunDirectory.latest)")
    }

    /// Whether the cluster served again at the end of the newest run, for tests that accept several verdicts.
    func hasRecovered() throws -> Bool {
        struct Verdict: Decodable {
            var undecidedReasons: Set<String>
        }
        let json = Data(try Files.read(self.latest.verdict))
        let reasons = try JSONDecoder().decode(Verdict.self, from: json).undecidedReasons
        return reasons.isDisjoint(with: ["noRecovery", "faultNotHealed", "noFinalRead"])
    }

    func history() throws -> History {
        try HistoryReader.read(Files.read(self.latest.history))
    }
}
