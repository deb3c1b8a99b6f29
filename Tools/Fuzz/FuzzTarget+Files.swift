import Launchers
import Experiments
import Basics
import CheckerSupport
import Checkers
import Clusters
import EtcdServer
import Foundation
import Histories
import Runs
import TestSupport
import Verdicts

/// Files that users write or bring along.
extension FuzzTarget {
    /// Flags, variables and the configuration file of `ternd`.
    static let configuration = FuzzTarget(name: "configuration") {
        let directory = try TemporaryDirectory()
        let text = """
            name: n1
            data-dir: /var/lib/n1
            listen-client-urls: http://127.0.0.1:12379
            advertise-client-urls: "http://127.0.0.1:12379"
            initial-advertise-peer-urls: http://127.0.0.1:12380
            listen-peer-urls: http://127.0.0.1:12380
            initial-cluster: n1=http://127.0.0.1:12380,n2=http://127.0.0.1:22380
            heartbeat-interval: 100
            election-timeout: 1000
            snapshot-count: 10000
            quota-backend-bytes: 2147483648
            auto-compaction-mode: periodic
            auto-compaction-retention: "1h"
            grpc-keepalive-interval: 7200000000000
            client-transport-security: {cert-file: "", client-cert-auth: false}
            log-outputs: [stderr]
            """
        let lines = text.split(separator: "\n").map(String.init)
        return { random in
            let path = "\(directory.path)/etcd.yaml"
            try Data(random.damaged(text).utf8).write(to: URL(fileURLWithPath: path))
            _ = try? Startup.read(arguments: ["--config-file", path], environment: [:])
            // The same as flags and as variables.
            var arguments: [String] = []
            var environment: [String: String] = [:]
            for _ in 0..<random.below(5) {
                let line =
                    random.chance(0.7) ? random.pick(lines) : random.damaged(random.pick(lines))
                let name = String(line.prefix { $0 != ":" })
                let value =
                    random.chance(0.5) ? random.word() : String(line.dropFirst(name.count + 2))
                if random.chance(0.7) {
                    arguments.append(random.chance(0.8) ? "--\(name)=\(value)" : "-\(name)")
                } else {
                    let variable = name.uppercased().replacing("-", with: "_")
                    environment["ETCD_\(variable)"] = value
                }
            }
            _ = try? Startup.read(arguments: arguments, environment: environment)
        }
    }

    private static func shipped(_ directory: String) throws -> [String] {
        let path = "\(BuiltTool.repository())/\(directory)"
        return try FileManager.default.contentsOfDirectory(atPath: path).sorted()
            .filter { $0.hasSuffix(".yaml") }
            .map { try String(contentsOfFile: "\(path)/\($0)", encoding: .utf8) }
    }

    static let clusterFile = FuzzTarget(name: "cluster-file") {
        let texts = try Self.shipped("clusters")
        return { random in
            let text = random.damaged(random.pick(texts))
            guard let spec = try? ClusterSpec(parsing: text, file: "f") else { return }
            let options = ResolutionOptions(
                stateDirectory: "/state",
                machine: Machine(hostName: "here", addresses: ["127.0.0.1"]),
                environment: ["HOME": "/home/somebody"],
                needsBinary: false
            )
            guard let cluster = try? spec.resolve(options) else { return }
            _ = UnitRenderer(cluster, source: "f").all()
        }
    }

    static let experiment = FuzzTarget(name: "experiment") {
        let texts = try Self.shipped("clusters/experiments")
        let file = "\(BuiltTool.repository())/clusters/experiments/fuzzed.yaml"
        return { random in
            _ = try? Experiment(parsing: random.damaged(random.pick(texts)), file: file)
        }
    }

    /// Recorded histories, in all formats that are read.
    static let history = FuzzTarget(name: "history") {
        let jepsen = """
            INFO  jepsen.util - 0\t:invoke\t:read\tnil
            INFO  jepsen.util - 1\t:invoke\t:write\t4
            INFO  jepsen.util - 1\t:ok\t:write\t4
            INFO  jepsen.util - 2\t:invoke\t:cas\t[4 2]
            INFO  jepsen.util - 0\t:ok\t:read\t4
            INFO  jepsen.util - 2\t:info\t:cas\t:timed-out
            """
        let porcupine = """
            {:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}
            {:process 1, :type :invoke, :f :get, :key "0", :value nil}
            {:process 0, :type :ok, :f :append, :key "0", :value "x 0 0 y"}
            {:process 1, :type :ok, :f :get, :key "0", :value "x 0 0 y"}
            """
        return { random in
            var writer = HistoryWriter()
            let seed = random.next()
            switch random.below(3) {
            case 0: writer.write(RandomHistory.drawn(seed: seed))
            case 1: writer.write(WatchedHistory.drawn(seed: seed))
            default: writer.write(LeasedHistory.drawn(seed: seed, unknown: 0.1))
            }
            let text = random.damaged(String(decoding: writer.buffer, as: UTF8.self))
            if let history = try? HistoryReader.read(Array(text.utf8)) {
                _ = RunEvaluation(of: history, against: .undeclared, effort: .brief).sentence
            }
            let search = LinearizabilitySearch(statesMax: 10_000)
            if let history = try? JepsenReader.read(Array(random.damaged(jepsen).utf8)) {
                _ = RegisterCheck(of: history, search: search)
            }
            let bytes = Array(random.damaged(porcupine).utf8)
            if let history = try? PorcupineReader.read(bytes) {
                _ = RegisterCheck(of: history, search: search)
            }
        }
    }
}
