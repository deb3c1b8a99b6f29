import ClusterModel
import Clusters
import Experiments
import Faults
import Platform
import RunSets
import TestSupport
import Testing
import Verdicts

/// The experiments that a search and an assessment plan for a system.
@Suite struct SystemSearchTests {
    private func file(promises: String, service: String) -> String {
        """
        apiVersion: tern/v1
        kind: Cluster
        name: toy
        system:
          name: toy
          client: [cat]
          promises: {\(promises)}
          services: [{name: db, command: [cat], \(service)}]
        """
    }

    private func draws(
        promises: String = "",
        service: String = "",
        damagesDisks: Bool = false,
        excluded: [FaultKind] = [],
        seeds: UInt64 = 20
    ) throws -> [Experiment] {
        let shell = try Shell()
        let file = self.file(promises: promises, service: service)
        try shell.write(file, to: "system.yaml")
        var space = try SearchSpace(cluster: shell.path("system.yaml"), store: nil)
        if damagesDisks { try space.allowDiskDamage() }
        space.excludedKinds = excluded
        return try (UInt64(1)...seeds).map {
            try Experiment.load(space.writeExperiment(seed: $0, to: shell.path("try.yaml")))
        }
    }

    @Test func `draws follow the promises and the commands of the file`() throws {
        let draws = try self.draws(
            promises: "linearizable: false, failoverTime: 40s",
            service: "role: [cat], maintenance: {moveLeader: [cat]}",
            seeds: 60
        )
        #expect(draws.allSatisfy { !$0.expectations.linearizable && $0.flags.isEmpty })
        let steps = draws.flatMap(\.steps)
        #expect(steps.contains { $0.duration == 43_000_000_000 })
        #expect(steps.contains { "\($0.fault)" == "power-loss @all" })
        #expect(Set(steps.map(\.fault.kind)).intersection(FaultKind.operations) == [.moveLeader])
    }

    @Test func `most draws are dense, and the others have a few long faults`() throws {
        let counts = try self.draws(promises: "failoverTime: 3s", service: "role: [cat]", seeds: 60)
            .map(\.steps.count)
        #expect(counts.count { $0 >= 9 } >= 40 && counts.contains { $0 <= 3 }, "\(counts)")
    }

    @Test func `a dense draw ends with time for a recovery and for 60 requests`() throws {
        let draws = try self.draws(promises: "failoverTime: 3s").filter { $0.steps.count > 3 }
        let rests = draws.map { Double($0.duration - FaultSchedule($0.steps).end) / 1e9 - 2 }
        #expect(!draws.isEmpty && zip(draws, rests).allSatisfy { $0.rate * $1 >= 60 }, "\(rests)")
    }

    @Test func `a search names the kinds that need a request, and its file from the root`() throws {
        let shell = try Shell()
        try shell.write(self.file(promises: "", service: ""), to: "system.yaml")
        let path = shell.path("system.yaml")
        let up = String(repeating: "../", count: try Files.workingDirectory().count { $0 == "/" })
        var space = try SearchSpace(cluster: up + path.dropFirst(), store: nil)
        #expect(space.command(adding: []) == "tern explore --cluster \(path)")
        #expect(space.unrequestedKinds.contains { $0.damagesDisk })
        try space.allowDiskDamage()
        #expect(space.unrequestedKinds.allSatisfy { $0 == .clock })
    }

    @Test func `without power losses, no draw kills several members`() throws {
        let kills = try self.draws(excluded: [.powerLoss]).flatMap(\.steps).map(\.fault)
            .filter(\.keepsDown)
        #expect(!kills.isEmpty && kills.allSatisfy { $0.targets.count == 1 })
    }

    @Test func `some draws have spells without load`() throws {
        let draws = try self.draws(promises: "failoverTime: 3s", seeds: 40)
        let count = draws.count { $0.steps.contains { "\($0.fault)" == "cut @all @clients" } }
        #expect((1...16).contains(count), "\(count)")
    }

    @Test func `options without an effect are refused`() throws {
        let shell = try Shell(experiment: "store: tern", cluster: "./system.yaml")
        try shell.write(self.file(promises: "", service: ""), to: "system.yaml")
        var options = RunPlan.Options(argument: shell.path("try.yaml"))
        #expect(try !SearchSpace(schedulesOf: options).command(adding: []).contains("--store"))
        options.store = .etcd
        #expect(throws: UnfitExperiment.self) { try SearchSpace(schedulesOf: options) }
        #expect(throws: UnfitExperiment.self) {
            try SearchSpace(cluster: shell.path("system.yaml"), store: .etcd)
        }
        var space = try SearchSpace(cluster: "three", store: .tern)
        #expect(throws: UnfitExperiment.self) { try space.allowDiskDamage() }
    }

    @Test func `a search keeps the nemesis of its experiment`() throws {
        let shell = try Shell(
            experiment: "nemesis: {weights: {pause: 1}, duration: 700ms..700ms}",
            cluster: "./system.yaml"
        )
        try shell.write(self.file(promises: "", service: ""), to: "system.yaml")
        let space = try SearchSpace(schedulesOf: .init(argument: shell.path("try.yaml")))
        let draws = try (UInt64(1)...3).map {
            try Experiment.load(space.writeExperiment(seed: $0, to: shell.path("drawn.yaml"))).steps
        }
        #expect(Set(draws).count == 3)
        #expect(
            draws.joined().allSatisfy { $0.fault.kind == .pause && $0.duration ?? 0 <= 700_000_000 }
        )
    }

    @Test func `forty seeds draw every kind of partition, and nearly all others`() throws {
        let kinds = Set(
            try self.draws(service: "members: 5, role: [cat]", seeds: 40).flatMap(\.steps).map(
                \.fault.kind
            )
        )
        #expect(
            kinds.isSuperset(of: [.cut, .split, .bridge, .ring, .isolate]) && kinds.count >= 18
        )
    }

    @Test(arguments: [false, true])
    func `members change during a fault only if the lab can list them`(_ hasList: Bool) throws {
        let key = hasList ? ", members: [cat]" : ""
        let draws = try self.draws(
            service: "maintenance: {add: [cat], remove: [cat], caughtUp: [cat]\(key)}"
        )
        let overlaps = draws.map(\.steps).filter { $0.contains { $0.isDuringFaults == true } }
        #expect(overlaps.isEmpty != hasList && overlaps.allSatisfy { $0.count > 3 })
        #expect(!overlaps.joined().contains { "\($0.fault)".contains("--reorder") })
    }

    @Test func `without files or caughtUp, no member restarts during a fault`() throws {
        let steps = try self.draws(service: "maintenance: {upgrade: [cat]}", excluded: [.powerLoss])
            .flatMap(\.steps).filter { $0.fault.kind == .upgrade }
        #expect(!steps.isEmpty && steps.allSatisfy { $0.isDuringFaults != true })
    }

    @Test func `dense draws have handovers, slow networks and staggered outages`() throws {
        let draws = try self.draws(
            promises: "failoverTime: 3s",
            service: "role: [cat], maintenance: {moveLeader: [cat]}",
            seeds: 60
        ).map { $0.steps.map { "\($0.fault)" } }.filter { $0.count > 3 }
        #expect(draws.contains { $0.contains("move-leader @follower") })
        #expect(draws.joined().contains { $0.hasPrefix("slow @all @all") && !$0.contains("--") })
        #expect(draws.contains { $0.count { $0 == "kill @all" } >= 3 })
    }

    @Test func `some draws cut the power of the only member that two majorities share`() throws {
        let draws = try self.draws(
            promises: "failoverTime: 3s",
            service: "members: 5, role: [cat]",
            seeds: 40
        )
        var changes = 0
        for steps in draws.map(\.steps) {
            for index in steps.indices.dropLast(2) {
                let (first, loss, second) = (steps[index], steps[index + 1], steps[index + 2])
                let faults = [first.fault, loss.fault, second.fault]
                guard faults.map(\.kind) == [.pause, .powerLoss, .pause],
                    faults.map(\.targets.count) == [2, 1, 2],
                    Set(faults.flatMap(\.targets)).count == 5
                else { continue }
                let ends = [first, loss].map { $0.at + ($0.duration ?? 0) }
                if ends.allSatisfy({ second.at < $0 }) { changes += 1 }
            }
        }
        #expect(changes >= 3)
    }

    @Test func `a lone member gets no step that needs another`() throws {
        let draws = try self.draws(
            service: "members: 1, role: [cat], maintenance: {moveLeader: [cat]}"
        )
        for fault in draws.flatMap(\.steps).map(\.fault) {
            #expect(fault.link == nil && fault.kind != .moveLeader && !"\(fault)".contains("db2"))
        }
    }

    @Test(arguments: [false, true])
    func `several members are damaged, but only on request`(_ isRequested: Bool) throws {
        let counts = try self.draws(
            service: "maintenance: {caughtUp: [cat]}",
            damagesDisks: isRequested,
            seeds: 30
        ).map { experiment in
            Set(experiment.steps.map(\.fault).filter(\.kind.damagesDisk).flatMap(\.namedMembers))
                .count
        }
        #expect(isRequested ? counts.contains { $0 > 1 } : counts.max() == 0, "\(counts)")
    }

    @Test(arguments: [false, true])
    func `a draw deletes the data of two members only with caughtUp`(_ hasKey: Bool) throws {
        let key = hasKey ? ", caughtUp: [cat]" : ""
        let draws = try self.draws(
            service: "maintenance: {add: [cat], remove: [cat]\(key)}",
            excluded: FaultKind.allCases.filter { !FaultKind.operations.contains($0) }
        )
        let losses = draws.map { experiment in
            Set(experiment.steps.filter { $0.fault.has(.discardsData) }.flatMap(\.fault.targets))
        }
        #expect(losses.contains { $0.count > 1 } == hasKey)
    }

    @Test(arguments: ["workloads: [watch]", "workloads: [register], linearizable: false"])
    func `a workload that cannot be checked is refused`(_ promises: String) {
        #expect(throws: UnfitExperiment.self) { try self.draws(promises: promises) }
    }

    @Test(arguments: [("", 4), ("role: [cat]", 8)])
    func `each slow disk of an assessment outlasts a failover`(service: String, count: Int) throws {
        let file = self.file(promises: "failoverTime: 40s", service: service)
        let cluster = try ClusterSpec(parsing: file, file: "toy.yaml").resolve()
        var experiment = try #require(self.draws().first)
        experiment.disturbance = .assessment
        _ = try experiment.script(on: cluster, .planned, seed: 1, skipsUnsupported: false)
        let lengths = experiment.steps.filter { $0.fault.kind == .slowDisk }.compactMap(\.duration)
        #expect(lengths.count { $0 >= 43_000_000_000 } == count)
    }
}
