import Basics
import Clusters
import EtcdAPISupport
import Faults
import Foundation
import Reports
import Supervision
import TestSupport

extension FuzzTarget {
    /// The directory of a run, told again and judged again.
    static let run = FuzzTarget(name: "run") {
        let scratch = try TemporaryDirectory()
        let original = "\(scratch.path)/run"
        let made = try await BuiltTool.tern([
            "sim", "--seed", "3", "--seconds", "5", "--operations", "60", "--trace", original,
        ])
        let names = ["history.jsonl", ReportForm.json.fileName, RunFiles.drawn]
        let texts = try names.map { name in
            guard let text = try? String(contentsOfFile: "\(original)/\(name)", encoding: .utf8)
            else {
                throw FixtureError("cannot record the sample run: \(made.output)\(made.errors)")
            }
            return text
        }
        return { random in
            let damaged = random.below(names.count)
            for (place, name) in names.enumerated() {
                let text = place == damaged ? random.damaged(texts[place]) : texts[place]
                try Data(text.utf8).write(to: URL(fileURLWithPath: "\(scratch.path)/run/\(name)"))
            }
            let files = RunFiles(path: original)
            if let record = try? files.record() { _ = CheckText(record).text }
            guard let report = try? files.report() else { return }
            for form in ReportForm.allCases { _ = report.text(as: form) }
        }
    }

    /// The socket on which a supervisor is told what to do.
    static let control = FuzzTarget(name: "control") {
        let scratch = try TemporaryDirectory()
        let text = """
            apiVersion: tern/v1
            kind: Cluster
            name: fuzzed
            members: 1
            store: {binary: "\(try BuiltTool.path("ternd"))"}
            """
        let state = "\(scratch.path)/state"
        let cluster = try ClusterSpec(parsing: text, file: "\(scratch.path)/fuzzed.yaml")
            .resolve(ResolutionOptions(stateDirectory: state))
        let directory = ClusterDirectory(path: state)
        try directory.prepare(cluster, source: "fuzzed.yaml")
        let supervisor = try await SupervisorProcess.start(
            in: directory,
            ownership: .owned,
            executable: BuiltTool.path("tern")
        )
        return { random in
            var bytes: [UInt8] = []
            for _ in 0..<(1 + random.below(3)) {
                let line = try JSONEncoder().encode(random.controlRequest())
                let text = String(decoding: line, as: UTF8.self)
                bytes += Array((random.chance(0.5) ? random.damaged(text) : text).utf8) + [0x0a]
            }
            _ = PlainExchange.ask(
                path: directory.controlPath,
                bytes,
                silenceMax: .milliseconds(500)
            )
            do {
                _ = try await supervisor.client.status()
            } catch {
                let path = directory.supervisorLogPath
                let log = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
                throw FixtureError("the supervisor exited: \(error) \(log.prefix(1_500))")
            }
            withExtendedLifetime(scratch) {}
        }
    }
}

extension SeededRandom {
    /// Anything but the request to end.
    fileprivate mutating func controlRequest() -> ControlRequest {
        let members = [self.chance(0.7) ? "n1" : self.word()]
        switch self.below(8) {
        case 0: return .status
        case 1: return .resolve(targets: [self.pick([.leader, .any, .all, .followers, .majority])])
        case 2: return .start(members: members)
        case 3: return self.chance(0.2) ? .restart(members: members) : .faults
        case 4: return .heal(id: self.chance(0.5) ? nil : Int(self.int64()))
        case 5: return self.chance(0.2) ? .stop(members: members) : .events
        default:
            let words = [
                "pause n1", "isolate @leader", "cut n1 clients", "slow n1 clients 30ms+-9ms",
                "throttle n1 clients 1kB/s", "reset n1 clients", "kill @any", "ring", "bridge n1",
            ]
            let text = self.chance(0.5) ? self.pick(words) : self.damaged(self.pick(words))
            guard let fault = try? Fault(parsing: text) else { return .faults }
            let time = self.chance(0.8) ? 1 + self.below(50) : Int(self.int64())
            return .inject(fault: fault, forMilliseconds: time, seed: self.uint64())
        }
    }
}
