import EtcdAPI
import EtcdClient
import Platform
import TestSupport
import Testing

/// What etcd's own black-box tests (`tests/common` of 3.6) ask of a cluster that stays as it is.
@Suite(.serialized, SharedClusters()) struct EverydayTests {
    /// Puts each `KEY` or `KEY=VALUE`, and returns the revisions.
    @discardableResult
    private static func put(_ pairs: String, at member: EtcdMember) async throws -> [Int64] {
        try await member.asking { client in
            var revisions: [Int64] = []
            for pair in pairs.split(separator: " ") {
                let sides = pair.split(separator: "=").map { Array($0.utf8) }
                let request = PutRequest(key: sides[0], value: sides[sides.count - 1])
                revisions.append(try await client.put(request).header?.revision ?? 0)
            }
            return revisions
        }
    }

    private static func keys(_ options: String, at member: EtcdMember) async throws -> String {
        try await member.lines("get --keys-only \(options)").joined(separator: " ")
    }

    /// Grants a lease, and returns its id as `etcdctl` writes it.
    private static func grant(_ seconds: Int, at member: EtcdMember) async throws -> String {
        let words = try await member.lines("lease grant \(seconds)").joined().split(separator: " ")
        try #require(words.last == "TTL(\(seconds)s)")
        return String(words[1])
    }

    @Test(arguments: ClusterShape.allCases)
    func `what is put is read at every member`(shape: ClusterShape) async throws {
        #expect(try await shape.emptied().lines("put tide high") == ["OK"])
        for member in shape.members {
            #expect(try await member.lines("get tide") == ["tide", "high"])
        }
    }

    @Test(arguments: ClusterShape.allCases)
    func `a get selects, limits, sorts and counts`(shape: ClusterShape) async throws {
        let member = try await shape.emptied()
        // By key, creation, last change and version they stand in four different orders.
        let revisions = try await Self.put("m b m/1 b b x m n", at: member)
        let all = "b m m/1 n x"
        let expected = [
            ("b", "b"), ("b --consistency=s", "b"), ("c", ""), ("b n", "b m m/1"), ("b z", all),
            ("'' --prefix", all), ("'' --from-key", all), ("m --prefix", "m m/1"),
            ("m --from-key", "m m/1 n x"), ("'' --prefix --limit=2", "b m"),
            ("'' --prefix --rev=\(revisions[1])", "b m"),
            ("'' --prefix --sort-by=MODIFY --order=ASCEND", "m/1 b x m n"),
            ("'' --prefix --sort-by=VERSION --order=ASCEND", "m/1 n x m b"),
            ("'' --prefix --sort-by=CREATE", "m b m/1 x n"),
            ("'' --prefix --sort-by=CREATE --order=DESCEND", "n x m/1 b m"),
            ("'' --prefix --sort-by=KEY --order=DESCEND", "x n m/1 m b"),
        ]
        for (options, keys) in expected {
            #expect(try await Self.keys(options, at: member) == keys, "\(options)")
        }
        let question = RangeRequest(key: [0], rangeEnd: [0], countOnly: true)
        let counted = try await member.asking { try await $0.range(question) }
        #expect(counted.count == 5 && counted.kvs.isEmpty)
    }

    @Test(arguments: ClusterShape.allCases)
    func `a deletion takes a key, a range, a prefix or the rest`(shape: ClusterShape) async throws {
        let member = try await shape.emptied()
        let all = "b d m m/1 x"
        let expected = [
            ("'' --prefix", 5, ""), ("'' --from-key", 5, ""), ("b m", 2, "m m/1 x"),
            ("m", 1, "b d m/1 x"), ("m --prefix", 2, "b d x"), ("m --from-key", 3, "b d"),
            ("z", 0, all),
        ]
        for (options, count, left) in expected {
            try await Self.put(all, at: member)
            #expect(try await member.lines("del \(options)") == ["\(count)"], "\(options)")
            #expect(try await Self.keys("'' --prefix", at: member) == left, "\(options)")
        }
    }

    @Test(arguments: ClusterShape.allCases)
    func `a transaction takes the branch that its comparisons choose`(
        shape: ClusterShape
    )
        async throws
    {
        let member = try await shape.emptied()
        let directory = try TemporaryDirectory()
        func txn(_ compare: String, then: String, else other: String) async throws -> [String] {
            let path = "\(directory.path)/txn"
            try Files.writeAtomically(Array("\(compare)\n\n\(then)\n\n\(other)\n\n".utf8), to: path)
            return try await member.lines("txn", input: path)
        }
        try await Self.put("a=1 b=2", at: member)
        let (unequal, first) = (
            "value(\"a\") != \"2\"\nvalue(\"b\") != \"1\"",
            "version(\"a\") = \"1\"\nversion(\"b\") = \"1\""
        )
        let odd = #""an \"odd\" key""#
        let cases: [(String, String, String, [String])] = [
            (unequal, "get a\nget b", "del a", ["SUCCESS", "a", "1", "b", "2"]),
            (first, "get b\nput \(odd) \"\\x23\"", "del a", ["SUCCESS", "b", "2", "OK"]),
            ("version(\(odd)) = \"1\"", "get \(odd)", "del a", ["SUCCESS", #"an "odd" key"#, "#"]),
            (#"version("c") < "0""#, "put c yes", "put c no", ["FAILURE", "OK"]),
            (#"value("a") != "1""#, "put a yes", "put a no", ["FAILURE", "OK"]),
        ]
        for (compare, then, other, printed) in cases {
            #expect(try await txn(compare, then: then, else: other) == printed)
        }
        #expect(
            try await member.lines("get a --from-key --print-value-only") == ["no", "#", "2", "no"]
        )
    }

    @Test(arguments: ClusterShape.allCases)
    func `a watch follows a key, a prefix or a range from a revision on`(
        shape: ClusterShape
    )
        async throws
    {
        let member = try await shape.emptied()
        let revisions = try await Self.put("k=1 k=2 k1=3 k3=4 j=5", at: member)
        let watched: [(end: String, from: Int64, values: String)] = [
            ("", revisions[1], "28"), ("l", revisions[0], "1234678"), ("k3", revisions[0], "12378"),
        ]
        let heard = try await member.asking { client in
            var streams: [WatchStream] = []
            for (end, from, _) in watched {
                let request = WatchCreateRequest(
                    key: Array("k".utf8),
                    rangeEnd: Array(end.utf8),
                    startRevision: from
                )
                streams.append(try await client.watch(request, timeout: .seconds(60)))
            }
            try await Self.put("k4=6 l=0 k2=7 k=8", at: member)
            var heard: [String] = []
            for stream in streams {
                var values: [UInt8] = []
                while values.last != UInt8(ascii: "8"), let response = try await stream.next() {
                    for event in response.events { values += event.kv?.value ?? [] }
                }
                heard.append(String(decoding: values, as: UTF8.self))
            }
            return heard
        }
        #expect(heard == watched.map(\.values))
    }

    @Test(arguments: ClusterShape.plain, ["", "--physical"])
    func `what is compacted is neither read nor compacted again`(
        shape: ClusterShape,
        how: String
    )
        async throws
    {
        let member = try await shape.emptied()
        let revisions = try await Self.put("k=1 k=2 k=3", at: member)
        let earlier = "get k --rev=\(revisions[1])"
        #expect(try await member.lines(earlier) == ["k", "2"])
        try await member.lines("compact \(revisions[2]) \(how)")
        let gone = "required revision has been compacted"
        for asked in shape.members { #expect(try await asked.refusal(earlier).contains(gone)) }
        #expect(try await member.refusal("compact \(revisions[0]) \(how)").contains(gone))
    }

    @Test(arguments: ClusterShape.plain)
    func `every member is defragmented while it serves`(shape: ClusterShape) async throws {
        let member = try await shape.emptied()
        let revisions = try await Self.put("k=1 k=2 k=3", at: member)
        try await member.lines("compact \(revisions[2]) --physical")
        let finished = try await member.lines("defrag --cluster")
        #expect(finished.count { $0.hasPrefix("Finished") } == shape.members.count)
        for asked in shape.members { #expect(try await asked.read("k") == "3") }
    }

    @Test(arguments: ClusterShape.allCases)
    func `all members are listed, healthy and themselves, and follow one of them`(
        shape: ClusterShape
    ) async throws {
        let member = try await shape.emptied()
        let listed = try await member.asking { try await $0.memberList(MemberListRequest()) }
        #expect(Set(listed.members.map(\.clientURLs)) == Set(shape.members.map { [$0.clientURL] }))
        #expect(try await member.refusal("endpoint health --cluster") == "")
        #expect(try await member.lines("endpoint status --cluster").count == shape.members.count)
        let leader = try await EtcdMember.leader(of: shape.members).status().header?.memberID
        for asked in shape.members {
            let status = try await asked.status()
            #expect(status.header?.memberID == listed.members.first { $0.name == asked.name }?.id)
            #expect(status.leader == leader)
        }
    }

    @Test func `members at one revision have one hash`() async throws {
        let member = try await ClusterShape.three.emptied()
        var seen: Set<UInt32> = []
        for pairs in ["a b c d e", "f"] {
            let revision = try await Self.put(pairs, at: member).last
            for asked in ClusterShape.three.members {
                // A linearizable read brings the member up to date.
                _ = try await asked.read("a")
                let answer = try await asked.asking { try await $0.hashKV(HashKVRequest()) }
                #expect(answer.hashRevision == revision)
                seen.insert(answer.hash)
            }
        }
        #expect(seen.count == 2)
    }

    @Test(arguments: ClusterShape.allCases)
    func `leases are listed, told of and renewed, and take their keys along when revoked`(
        shape: ClusterShape
    ) async throws {
        let member = try await shape.emptied()
        var ids: [String] = []
        for count in 0...3 {
            let listed = try await member.lines("lease list")
            #expect(listed.first == "found \(count) leases" && Set(listed.dropFirst()) == Set(ids))
            ids.append(try await Self.grant(600, at: member))
        }
        let id = ids[0]
        try await member.lines("put held so --lease=\(id)")
        for asked in shape.members {
            #expect(try await asked.read("held") == "so")
            let told = try await asked.lines("lease timetolive \(id) --keys").joined()
            #expect(told.contains("granted with TTL(600s)") && told.hasSuffix("keys([held])"))
            let renewed = try await asked.lines("lease keep-alive --once \(id)")
            #expect(renewed == ["lease \(id) keepalived with TTL(600)"])
        }
        for id in ids { try await member.lines("lease revoke \(id)") }
        for asked in shape.members {
            #expect(try await asked.read("held") == "")
            #expect(
                try await asked.lines("lease timetolive \(id)") == ["lease \(id) already expired"]
            )
        }
    }

    /// All shapes at once, so that it is waited for once.
    @Test func `a lease that nobody renews expires with its key`() async throws {
        var granted: [(member: EtcdMember, id: String)] = []
        for shape in ClusterShape.allCases {
            let member = try await shape.emptied()
            var id = ""
            // A machine may stand still for as long as the lease lasts.
            let isPut = try await eventually {
                id = try await Self.grant(2, at: member)
                return try await member.refusal("put brief so --lease=\(id)") == ""
            }
            #expect(isPut)
            granted.append((member, id))
        }
        for (member, id) in granted {
            #expect(try await eventually { try await member.read("brief") == "" })
            #expect(
                try await member.lines("lease timetolive \(id)") == ["lease \(id) already expired"]
            )
        }
    }
}
