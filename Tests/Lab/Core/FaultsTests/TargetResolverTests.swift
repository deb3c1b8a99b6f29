import Basics
import Faults
import Testing

private func members(_ count: Int) -> [String] { (1...count).map { "n\($0)" } }

private func resolve(
    _ fault: Fault,
    of count: Int,
    seed: UInt64 = 1,
    down: Set<String> = []
) throws -> [String] {
    var resolver = TargetResolver(
        members: members(count),
        running: members(count).filter { !down.contains($0) },
        leader: "n2",
        random: SeededRandom(seed: seed)
    )
    return try resolver.action(of: fault).resolved
}

@Suite struct TargetResolverTests {
    /// As a real cluster draws its ring, and as the simulation takes its members in order.
    @Test(arguments: 3...15, [true, false])
    func `a ring leaves every member a majority to lead, and no two the same`(
        _ count: Int,
        _ shuffles: Bool
    ) throws {
        for seed in 1...5 as ClosedRange<UInt64> {
            var resolver = TargetResolver(
                members: members(count),
                leader: nil,
                random: SeededRandom(seed: seed)
            )
            resolver.shuffles = shuffles
            let links = try resolver.action(of: .ring).links
            var cluster = Reachability(members: members(count))
            cluster.silent = Set(links)
            #expect(cluster.possibleLeaders == members(count))
            let reached = members(count).map { one in
                members(count).filter { other in
                    !links.contains(Link(from: .member(one), to: .member(other)))
                }
            }
            #expect(Set(reached).count == count)
            // Nobody has more than that, but for one where the numbers do not come out even.
            #expect(reached.count { $0.count > count / 2 + 1 } <= 1)
        }
    }

    @Test(arguments: 3...7)
    func `a bridge leaves two halves that only its middle reaches`(_ count: Int) throws {
        let cuts = Set(try resolve(.bridge(.leader), of: count))
        #expect(!cuts.contains { $0.contains("n2") })
        let others = members(count).filter { $0 != "n2" }
        let side = others.filter { !cuts.contains("n1>\($0)") }
        let opposite = others.filter { cuts.contains("n1>\($0)") }
        #expect([side.count, opposite.count].sorted() == [(count - 1) / 2, count / 2])
        #expect(cuts.count == 2 * side.count * opposite.count)
    }

    @Test(arguments: [
        (Fault.pause(.leader), ["n2"]),
        (.pause(.followers), ["n1", "n3", "n4", "n5"]),
        (.kill(.all, signal: 9), ["n1", "n2", "n3", "n4", "n5"]),
        (.cut(.leader, .member("n4"), oneWay: true), ["n2>n4"]),
        (.cut(.member("c3"), .leader, oneWay: false), ["c3>n2", "n2>c3"]),
        (
            .slow(.clients, .leader, latencyMilliseconds: 1, jitterMilliseconds: 0),
            ["clients>n2", "n2>clients"]
        ),
        (
            .split([[.leader], [.member("n1"), .member("n3")]]),
            [
                "n2>n1", "n1>n2", "n2>n3", "n3>n2", "n2>n4", "n4>n2", "n2>n5", "n5>n2",
                "n1>n4", "n4>n1", "n1>n5", "n5>n1", "n3>n4", "n4>n3", "n3>n5", "n5>n3",
            ]
        ),
        (
            .blackhole(.member("n5")),
            [
                "n5>n1", "n1>n5", "n5>n2", "n2>n5", "n5>n3", "n3>n5", "n5>n4", "n4>n5",
                "n5>clients", "clients>n5",
            ]
        ),
        (
            .isolate(.member("n1"), .member("n2")),
            [
                "n1>n2", "n2>n1", "n1>n3", "n3>n1", "n1>n4", "n4>n1", "n1>n5", "n5>n1",
                "n2>n3", "n3>n2", "n2>n4", "n4>n2", "n2>n5", "n5>n2",
            ]
        ),
        (.bridge(.leader, .member("n1"), .member("n3")), ["n4>n5", "n5>n4"]),
    ])
    func `targets stand for whom they say`(_ fault: Fault, _ expected: [String]) throws {
        let resolved = try resolve(fault, of: 5)
        // Compared as pairs, because the order of the two directions says nothing.
        #expect(resolved.sorted() == expected.sorted())
    }

    @Test func `a link whose ends stand on both sides is cut once`() throws {
        let fault = try Fault(parsing: "cut n1,n2 n2,n1")
        #expect(try resolve(fault, of: 3) == ["n1>n2", "n2>n1"])
    }

    @Test func `a majority is bare, and each seed draws its own`() throws {
        let drawn = try (1...20).map { try resolve(.pause(.majority), of: 5, seed: $0) }
        #expect(drawn.allSatisfy { $0.count == 3 && Set($0).count == 3 })
        #expect(Set(drawn).count > 3)
        #expect(try resolve(.pause(.majority), of: 5, seed: 7) == drawn[6])
        let any = try (1...20).map {
            try resolve(.cut(.any, .leader, oneWay: true), of: 3, seed: $0)
        }
        #expect(Set(any) == [["n1>n2"], ["n3>n2"]])
    }

    @Test(arguments: [
        (Fault.pause(.followers), ["n1", "n5"]), (.pause(.all), ["n1", "n2", "n5"]),
        (.pause(.majority), ["n1", "n2", "n5"]),
        (.cut(.leader, .followers, oneWay: true), ["n2>n1", "n2>n5"]),
        // Whoever is named is meant, and may come back while the fault lasts.
        (.cut(.leader, .member("n3"), oneWay: true), ["n2>n3"]),
    ])
    func `roles name members that run`(_ fault: Fault, _ expected: [String]) throws {
        #expect(try resolve(fault, of: 5, down: ["n3", "n4"]) == expected)
    }

    @Test(arguments: [
        (
            Fault.pause(.member("n11")),
            "there is no member n11 (members: n1, n2, n3)"
        ),
        (.pause(.clients), "@clients is not valid here: give a member name"),
        (
            .cut(.member("n1"), .member("n1"), oneWay: false),
            "n1 n1: there is no link between the two"
        ),
        (
            .bridge(.member("n1"), .member("n3")),
            "bridge n1 n3: no link would be cut"
        ),
        (
            .pause(.majority),
            "cannot resolve @majority: 1 of 3 members is running, and a majority is 2"
        ),
        (
            .pause(.followers),
            "cannot resolve @followers: no member has this role; 1 of 3 members is running"
        ),
    ])
    func `what makes no sense now is refused in a sentence`(
        _ fault: Fault,
        _ sentence: String
    ) {
        #expect {
            try resolve(fault, of: 3, down: ["n1", "n3"])
        } throws: { error in
            "\(error)" == sentence
        }
    }
}
