import Verdicts
import YAMLFiles
import Experiments
import Clusters
import Faults
import Foundation
import Platform
import Runs
import TestSupport
import Testing
import Workloads

@Suite struct RunExperimentFileTests {
    private static let head = "apiVersion: tern/v1\nkind: Experiment\ncluster: three\n"

    /// A directory in which the cluster name `three` can be found.
    private static func withExperiment<Result>(
        _ text: String,
        _ body: (String) throws -> Result
    ) throws -> Result {
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/try.yaml"
        try Data("x: y\n".utf8).write(to: URL(fileURLWithPath: "\(directory.path)/three.yaml"))
        try Data(text.utf8).write(to: URL(fileURLWithPath: file))
        return try body(file)
    }

    private static func problems(_ text: String) throws -> [String] {
        try Self.withExperiment(text) { file in
            do throws(YAMLError) {
                _ = try Experiment.load(file)
                return []
            } catch {
                return error.problems.map {
                    "\($0.position.line):\($0.position.column): \($0.message)"
                }
            }
        }
    }

    @Test(arguments: [
        ("['a.*b']", #"write {pattern: "a.*b"} if it is one, or else {literal: "a.*b"}"#),
        ("['a, b.+']", #"{pattern: "a, b.+"}"#), ("['a|b']", "looks like"),
        ("['a |b']", "looks like"), ("['a| b']", "looks like"),
        (#"['term \d']"#, "looks like"), ("['(?i)a']", "looks like"),
        ("[{pattern: 'a('}]", #""a(" is not a valid regular expression"#),
        ("[{pattern: a, literal: b}]", "needs either"), ("[{}]", "needs either"),
        ("installed snapshot", #"write it as ["installed snapshot"]"#),
        ("'404'", #"write it as ["404"]"#),
    ])
    func `a doubtful log text is refused with its remedy`(_ texts: String, _ remedy: String) throws
    {
        let problems = try Self.problems(Self.head + "expectations:\n  requiredLogs: \(texts)")
        #expect(problems.count == 1 && problems[0].contains(remedy), "\(problems)")
    }

    @Test func `texts and patterns for logs are written as they were read`() throws {
        let texts = #"['a | b', {literal: 'a|b.*'}, {pattern: 'a\d'}, {pattern: b}, {literal: b}]"#
        let file = Self.head + "expectations: {forbiddenLogs: \(texts), requiredLogs: \(texts)}"
        let experiment = try Self.withExperiment(file) { try Experiment.load($0) }
        let written = experiment.resolvedText(
            schedule: FaultSchedule([]),
            seed: 1,
            clusterPath: "three"
        )
        let again = try Self.withExperiment(written) { try Experiment.load($0) }
        #expect(again.expectations == experiment.expectations)
        #expect(written.contains("literal: \"a|b.*\"") && written.contains("pattern: b"))
    }

    @Test func `a file that says nothing gets the documented defaults`() throws {
        let experiment = try Self.withExperiment(Self.head) { try Experiment.load($0) }
        #expect(experiment.name == "try")
        #expect(experiment.clusterFile.hasSuffix("/three.yaml"))
        #expect(experiment.workload == WorkloadOptions())
        #expect(experiment.rate == 200 && experiment.clients == 6)
        #expect(experiment.duration == 30_000_000_000)
        #expect(experiment.seed == nil && experiment.pinning == nil)
        #expect(experiment.disturbance == .none)
        #expect(experiment.expectations.linearizable && experiment.expectations.lostAcks == 0)
    }

    @Test func `every field is read`() throws {
        let text =
            Self.head + """
                workload: {kind: kubernetes, keys: 40, valueSize: 99, reads: serializable, \
                pageSize: 3, weights: {list: 7}}
                rate: 12.5
                clients: 3
                clientPinning: [n1, n2]
                duration: 1m30s
                seed: 7
                schedule:
                  - {at: 2s, fault: "isolate @leader", for: 1.5s}
                  - {at: 1s, fault: ring}
                expectations: {linearizable: false, lostAcks: 2, newLeaderWithin: 3s, writeOutage: 4s, failedRequests: 2.5%}
                """
        let experiment = try Self.withExperiment(text) { try Experiment.load($0) }
        #expect(experiment.workload.kind == .kubernetes && experiment.workload.keys == 40)
        #expect(experiment.workload.valueSize == 99 && experiment.workload.pageSize == 3)
        #expect(experiment.workload.reads == .serializable)
        #expect(experiment.workload.weights == [WorkloadOptions.Weight("list", 7)])
        #expect(experiment.rate == 12.5 && experiment.clients == 3 && experiment.seed == 7)
        #expect(experiment.pinning == ["n1", "n2"])
        #expect(experiment.duration == 90_000_000_000)
        let steps = experiment.schedule(members: ["n1"], seed: 1).steps
        #expect(steps.map(\.description) == ["at 1s: ring", "at 2s: isolate @leader for 1.5s"])
        #expect(!experiment.expectations.linearizable && experiment.expectations.lostAcks == 2)
        #expect(experiment.expectations.newLeaderWithin == 3_000_000_000)
        #expect(experiment.expectations.writeOutage == 4_000_000_000)
        #expect(experiment.expectations.failedRequests?.description == "2.5%")
    }

    @Test func `a nemesis is read with its ranges`() throws {
        let text =
            Self.head + """
                nemesis:
                  weights: {kill: 3, pause: 2}
                  interval: 1s..2s
                  duration: 5s
                  durations: {pause: 200ms..1.4s}
                  overlap: 3
                  quiet: 4s
                """
        let experiment = try Self.withExperiment(text) { try Experiment.load($0) }
        let expected = Nemesis(
            choices: [
                .init(.kill, weight: 3),
                .init(.pause, weight: 2, duration: 200_000_000...1_400_000_000),
            ],
            interval: 1_000_000_000...2_000_000_000,
            duration: 5_000_000_000...5_000_000_000,
            overlap: 3,
            quiet: 4_000_000_000
        )
        #expect(experiment.disturbance == .nemesis(expected))
    }

    @Test(arguments: [
        ("rat: 3\n", "4:1: unknown key \"rat\" in experiment; did you mean \"rate\"?"),
        (
            "schedule:\n  - {at: 1s, fault: \"kil n1\"}\n",
            "5:21: \"kil\" is not a fault; did you mean \"kill\"?"
        ),
        (
            "schedule:\n  - {at: 40s, fault: ring}\n",
            "5:5: this fault starts after the load has ended (duration: 30s); set a duration longer"
                + " than 40s"
        ),
        (
            "schedule: []\nnemesis: {weights: {kill: 1}}\n",
            "5:10: an experiment has a schedule or a nemesis, not both"
        ),
        (
            "nemesis: {weights: {kill: 1}, interval: 3s..1s}\n",
            "4:41: the lower bound of a range must not exceed its upper bound"
        ),
        (
            "expectations: {users: true}\n",
            "4:23: permissions can be checked only with the workload \"users\""
        ),
        (
            "workload: {weights: {wirte: 3}}\n",
            "4:11: the register workload has no action \"wirte\": choose from read, write, cas, "
                + "cas-revision, list, delete, txn"
        ),
        (
            "nemesis: {weights: {}}\n",
            "4:20: this nemesis generates no faults: give a fault kind a weight above 0, as in kill: 1, "
                + "or remove the nemesis"
        ),
        (
            "nemesis:\n  weights: {kill: 0, pause: 0}\n",
            "5:12: this nemesis generates no faults: give a fault kind a weight above 0, as in kill: 1, "
                + "or remove the nemesis"
        ),
        ("duration: 0s\n", "4:11: the duration of a run must be greater than zero"),
        (
            "nemesis: {weights: {kill: 1}, interval: 0s}\n",
            "4:41: the durations and intervals of a nemesis must be greater than zero"
        ),
    ])
    func `what cannot be meant is answered with its place`(lines: String, problem: String) throws {
        #expect(try Self.problems(Self.head + lines) == [problem])
    }

    @Test(arguments: [
        "nemesis: {weights: {kil: 1}}\n", "nemesis: {weights: {kill: 1}, interval: 5}\n",
        "nemesis: {weights: {kill: 1}, interval: 1s..2000000h}\n",
        "workload: {kind: kubernets, weights: {get: 1}}\n",
    ])
    func `one mistake is one sentence`(lines: String) throws {
        let problems = try Self.problems(Self.head + lines)
        #expect(problems.count == 1, "\(problems)")
    }

    @Test func `a malformed condition is not also a missing one`() throws {
        let step = "schedule: [{at: 1s, when: log became leader, fault: pause @trigger}]\n"
        let problems = try Self.problems(Self.head + step)
        #expect(problems.count == 1 && !problems[0].contains("@trigger needs"), "\(problems)")
    }

    @Test func `a misspelled kind of fault gets a guess`() throws {
        let problems = try Self.problems(Self.head + "nemesis: {weights: {kil: 1}}\n")
        #expect(problems.first?.hasSuffix("did you mean \"kill\"?") == true, "\(problems)")
    }

    @Test func `a cluster is recognised by its name or its kind`() throws {
        #expect(ExperimentCatalog.isCluster("three") && !ExperimentCatalog.isCluster("quick"))
        #expect(try Self.withExperiment("kind: Cluster\n", ExperimentCatalog.isCluster))
        #expect(try !Self.withExperiment(Self.head, ExperimentCatalog.isCluster))
    }

    @Test func `a cluster that is nowhere is answered with where it was looked for`() throws {
        let text = Self.head.replacingOccurrences(of: "three", with: "nowhere")
        let problems = try Self.problems(text)
        #expect(problems.count == 1)
        #expect(problems[0].hasPrefix("3:10: there is no cluster file \"nowhere\"; looked for "))
    }

    @Test func `the resolved text is an experiment that draws nothing more`() throws {
        let text =
            Self.head + """
                workload: {reads: serializable, weights: {read: 1}}
                rate: 0.5
                clientPinning: [n1]
                nemesis: {weights: {kill: 1, slow: 1, split: 1}, interval: 1s, quiet: 1s}
                expectations: {newLeaderWithin: 3s}
                """
        let experiment = try Self.withExperiment(text) { try Experiment.load($0) }
        let schedule = experiment.schedule(members: ["n1", "n2", "n3"], seed: 5)
        #expect(schedule.steps.count > 5)
        // Who will lead then is not known, in neither of them.
        #expect(schedule.steps.contains { $0.isOptional })
        let resolved = experiment.resolvedText(schedule: schedule, seed: .max)
        // The cluster file is gone with its directory, so the copy names one that is there.
        let copy = resolved.replacingOccurrences(of: experiment.clusterFile, with: "three.yaml")
        let again = try Self.withExperiment(copy) { try Experiment.load($0) }
        #expect(again.disturbance == .schedule(schedule))
        #expect(again.seed == .max && again.rate == 0.5 && again.pinning == ["n1"])
        #expect(again.workload.resolvedWeights == experiment.workload.resolvedWeights)
        #expect(again.expectations == experiment.expectations)
    }

    @Test func `the resolved text can be run from anywhere`() throws {
        let experiment = Experiment(name: "x", file: "x.yaml", clusterFile: "clusters/three.yaml")
        let text = experiment.resolvedText(schedule: FaultSchedule([]), seed: 1)
        let here = FileManager.default.currentDirectoryPath
        #expect(
            try StrictYAML.parse(text, file: "f")["cluster"]?.string
                == "\(here)/clusters/three.yaml"
        )
    }

    @Test(arguments: ["\nseed: 9\ny", "\u{7F}\u{1B}\u{85}\u{FFFF}", "\u{2028} “a”\u{A0}\"\\ #😀:"])
    func `the resolved text can be read back with any file name`(part: String) throws {
        let name = "/x\(part)"
        let experiment = Experiment(name: "x", file: name, clusterFile: name)
        let text = experiment.resolvedText(schedule: FaultSchedule([]), seed: 1)
        let value = try StrictYAML.parse(text, file: "f")
        #expect(value["cluster"]?.string == name)
        #expect(value["seed"]?.integer == 1)
        for key in ["watch", "lease", "users"] {
            #expect(value["expectations"]?[key]?.boolean != nil)
        }
        #expect(
            try StrictYAML.parse(value.json.prettyForYAML, file: "f")["cluster"]?.string == name
        )
    }

    @Test func `an experiment called like its cluster does not take itself for it`() throws {
        let place = try TemporaryDirectory()
        let own = "\(place.path)/experiments/five.yaml"
        try Files.makeDirectories("\(place.path)/experiments")
        let text = Self.head.replacingOccurrences(of: "three", with: "five")
        try Files.writeAtomically(Array(text.utf8), to: own)
        try Files.writeAtomically(
            Array("apiVersion: tern/v1\nkind: Cluster\nname: five\nmembers: 5\n".utf8),
            to: "\(place.path)/five.yaml"
        )
        #expect(try Experiment.load(own).clusterFile.hasSuffix("/experiments/../five.yaml"))
        // Nor another experiment beside it.
        let other = "\(place.path)/experiments/other.yaml"
        try Files.writeAtomically(Array("\(text)store: tern\n".utf8), to: other)
        let experiment = try Experiment.load(other)
        #expect(experiment.clusterFile.hasSuffix("/experiments/../five.yaml"))
        let resolved = experiment.resolvedText(schedule: FaultSchedule([]), seed: 1)
        #expect(resolved.contains("\nstore: tern\n"))
    }

    @Test(arguments: ["own.yaml", "own.yml", "own.json"])
    func `a cluster's file is taken by whatever name tern up takes it`(name: String) throws {
        let place = try TemporaryDirectory()
        let cluster = "{apiVersion: tern/v1, kind: Cluster, name: own, members: 1}\n"
        try Files.writeAtomically(Array(cluster.utf8), to: "\(place.path)/\(name)")
        let text = Self.head.replacingOccurrences(of: "three", with: name)
        try Files.writeAtomically(Array(text.utf8), to: "\(place.path)/try.yaml")
        let experiment = try Experiment.load("\(place.path)/try.yaml")
        #expect(experiment.clusterFile == "\(place.path)/\(name)")
    }

    @Test func `every experiment in the repository can be read`() throws {
        let root = URL(fileURLWithPath: BuiltTool.repository())
        let directory = root.appendingPathComponent("clusters/experiments").path
        let files = try FileManager.default.contentsOfDirectory(atPath: directory)
        #expect(files.count >= 19)
        for file in files {
            let experiment = try Experiment.load("\(directory)/\(file)")
            _ = try ClusterSpec.load(experiment.clusterFile)
            #expect(experiment.disturbance != .none, "\(file)")
        }
    }

    @Test func `a name that is no experiment is answered with the nearest one`() {
        #expect {
            try ExperimentCatalog.path(of: "no/such.yaml")
        } throws: { error in
            "\(error)" == "there is no experiment file no/such.yaml"
        }
    }

    @Test(arguments: [
        (
            "clientPinning: [n1, n9]",
            "4:21: clientPinning names \"n9\", but cluster three has the members n1, n2, n3"
        ),
        (
            "clientPinning: [web1]\nprograms: [{name: web, command: [cat]}]",
            "4:17: clientPinning names \"web1\", but cluster three has the members n1, n2, n3"
        ),
        (
            "schedule: [{at: 1s, fault: cut n1 n8}]",
            "4:28: the fault \"cut n1 n8\" names \"n8\", but cluster three has the members "
                + "n1, n2, n3"
        ),
        (
            "schedule: [{at: 1s, fault: kill nn1}]",
            "4:28: the fault \"kill nn1\" names \"nn1\", but cluster three has the members "
                + "n1, n2, n3; did you mean \"n1\"?"
        ),
    ])
    func `a member that the cluster lacks is refused before anything is made`(
        line: String,
        sentence: String
    ) throws {
        let cluster = "apiVersion: tern/v1\nkind: Cluster\nname: three\nmembers: 3\n"
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/try.yaml"
        try Data(cluster.utf8).write(to: URL(fileURLWithPath: "\(directory.path)/three.yaml"))
        try Data((Self.head + line).utf8).write(to: URL(fileURLWithPath: file))
        let told = "\(directory.path)/run"
        #expect {
            _ = try RunPlan(RunPlan.Options(argument: file, directory: told))
        } throws: { error in
            "\(error)" == "\(file):\(sentence)"
        }
        #expect(!FileManager.default.fileExists(atPath: told))
    }

    @Test func `an experiment's mistakes are told at once, unknown members too`() throws {
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/try.yaml"
        let cluster = "apiVersion: tern/v1\nkind: Cluster\nname: three\nmembers: 3\n"
        let text =
            Self.head + """
                duration: 1 minute
                schedule:
                  - {at: 40s, fault: kill n9}
                  - {at: 1s, fault: kil n1}
                rat: 3
                """
        try Data(cluster.utf8).write(to: URL(fileURLWithPath: "\(directory.path)/three.yaml"))
        try Data(text.utf8).write(to: URL(fileURLWithPath: file))
        let error = #expect(throws: YAMLError.self) { try Experiment.load(file) }
        #expect(error?.problems.map(\.position.line) == [4, 6, 7, 8])
    }

    @Test func `another mistake does not make a program's instance an unknown member`() throws {
        let directory = try TemporaryDirectory()
        let file = "\(directory.path)/try.yaml"
        let cluster = "apiVersion: tern/v1\nkind: Cluster\nname: three\nmembers: 3\n"
        let text =
            Self.head + """
                rat: 3
                programs: [{name: web, command: [cat]}]
                schedule:
                  - {at: 1s, fault: kill web1}
                  - {at: 2s, fault: kill app2}
                  - {at: 3s, fault: kill job1}
                clientPinning: [web1]
                """
        try Files.writeAtomically(Array(cluster.utf8), to: "\(directory.path)/three.yaml")
        try Files.writeAtomically(Array(text.utf8), to: file)
        let error = #expect(throws: YAMLError.self) { try Experiment.load(file) }
        #expect(error?.problems.map(\.position.line) == [4, 9, 10])
    }

    @Test func `a run that is too short for a whole fault is accepted`() throws {
        let text = Self.head + "duration: 8s\nnemesis: {weights: {kill: 1}}\n"
        let experiment = try Self.withExperiment(text) { try Experiment.load($0) }
        #expect(experiment.duration == 8_000_000_000)
    }

    @Test func `a run too short for its nemesis hides no other mistake`() throws {
        let directory = try TemporaryDirectory()
        let cluster = "apiVersion: tern/v1\nkind: Cluster\nname: three\nmembers: 3\n"
        try Files.writeAtomically(Array(cluster.utf8), to: "\(directory.path)/three.yaml")
        let text = Self.head + "duration: 5s\nnemesis: {weights: {kill: 1}}\nclientPinning: [n9]\n"
        let file = "\(directory.path)/try.yaml"
        try Files.writeAtomically(Array(text.utf8), to: file)
        let error = #expect(throws: YAMLError.self) { try Experiment.load(file) }
        #expect(error?.problems.map(\.position.line) == [5, 6])
    }

    @Test func `a shorter duration than the file's drops no fault in silence`() throws {
        let text = Self.head + "schedule: [{at: 2s, fault: ring}]\n"
        let longer = try Self.withExperiment(text) {
            try Experiment.load($0, duration: 3_000_000_000)
        }
        #expect(longer.duration == 3_000_000_000)
        let error = #expect(throws: YAMLError.self) {
            try Self.withExperiment(text) { try Experiment.load($0, duration: 1_000_000_000) }
        }
        let problem =
            "this fault starts after the load has ended (--duration 1s); set a duration longer than"
            + " 2s"
        #expect(error?.problems.map(\.message) == [problem])
        let two = Self.head + "schedule: [{at: 2s, fault: ring}, {at: 5s, fault: ring}]\n"
        let both = #expect(throws: YAMLError.self) {
            try Self.withExperiment(two) { try Experiment.load($0, duration: 1_000_000_000) }
        }
        #expect(
            both?.problems.map(\.message) == [
                "this and another fault start after the load has ended (--duration 1s); set a"
                    + " duration longer than 5s"
            ]
        )
    }

    @Test func `a cluster file is no experiment, and that is one sentence`() throws {
        let text = "apiVersion: tern/v1\nkind: Cluster\nname: three\nmembers: 3\n"
        let problems = try Self.problems(text)
        #expect(problems.count == 1)
        #expect(
            problems[0].hasPrefix("2:7: this is a cluster, not an experiment; use it with tern up ")
        )
    }

    @Test func `a misspelled required key is one mistake`() throws {
        #expect(
            try Self.problems("apiVersion: tern/v1\nkind: Experiment\nclustr: three\n")
                == ["3:1: unknown key \"clustr\" in experiment; did you mean \"cluster\"?"]
        )
    }

    @Test(arguments: [
        ("three", "three is a cluster, not an experiment; tern up three starts it"),
        ("/usr/bin", "/usr/bin is a directory; specify an experiment file in it"),
        ("nowhere.yml", "there is no experiment file nowhere.yml"),
    ])
    func `what is no experiment is told for what it is`(word: String, sentence: String) {
        #expect {
            try ExperimentCatalog.path(of: word)
        } throws: { error in
            "\(error)" == sentence
        }
    }
}
