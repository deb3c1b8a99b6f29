import Backends
import Basics
import Bolt
import DataDirectories
import EtcdAPI
import EtcdAPISupport
import Foundation
import MVCC
import MVCCSupport
import Raft
import ReplicaCore
import TestSupport

/// The member's cores, without sockets.
extension FuzzTarget {
    /// A database file that a peer sends or a user restores, and what comes after it.
    static let database = FuzzTarget(name: "database") {
        let directory = try TemporaryDirectory()
        return { random in
            let path = "\(directory.path)/received"
            let bytes = random.chance(0.3) ? random.damaged(Self.file(&random)) : Self.file(&random)
            try Data(bytes).write(to: URL(fileURLWithPath: path))
            Self.examine(path, &random)
            let own = "\(directory.path)/db"
            let options = LMDBOptions(quotaBytes: 1 << 20)
            let database = try LMDBDatabase.open(own, options)
            do {
                let build = try SnapshotImport.build(from: path, beside: own, options)
                try database.install(build)
            } catch {
                _ = "\(error)"
                return
            }
            try Self.use(Keyspace(checking: try LMDBBackend(database)), of: database, &random)
            try FileManager.default.removeItem(atPath: own)
        }
    }

    /// A member's own database, damaged where it lies.
    ///
    /// What passes for whole must stay so.
    static let ownDatabase = FuzzTarget(name: "own-database") {
        let directory = try TemporaryDirectory()
        let url = URL(fileURLWithPath: "\(directory.path)/db")
        let options = LMDBOptions(quotaBytes: 1 << 20)
        try Self.fill(url.path, options)
        let whole = Array(try Data(contentsOf: url))
        return { random in
            try Data(random.damagedInPlace(whole)).write(to: url)
            Self.examine(url.path, &random)
            do {
                let database = try LMDBDatabase.open(url.path, options)
                let store = try LMDBBackend(database)
                _ = try ClusterModel(rows: store)
                try Self.use(Keyspace(checking: store), of: database, &random)
            } catch {
                _ = "\(error)"
                return
            }
            _ = try LMDBDatabase.open(url.path, options)
            withExtendedLifetime(directory) {}
        }
    }

    /// Does to a file what `ternctl util` does.
    private static func examine(_ path: String, _ random: inout SeededRandom) {
        _ = try? Backup(path).status()
        _ = try? Backup(path).hashKeys(at: random.chance(0.5) ? 0 : random.int64())
        var restore = Restore()
        restore.dataDirectory = "\(path).restored"
        restore.checksHash = false
        restore.revisionBump = random.chance(0.5) ? 0 : random.uint64()
        guard random.chance(0.1), (try? restore.run(from: path)) != nil else { return }
        _ = try? Migration(dataDirectory: restore.dataDirectory).toTernd()
        try? FileManager.default.removeItem(atPath: restore.dataDirectory)
    }

    /// Writes a database that has been in use: with free pages, large values and two levels of branches.
    private static func fill(_ path: String, _ options: LMDBOptions) throws {
        let database = try LMDBDatabase.open(path, options)
        let keyspace = Keyspace(try LMDBBackend(database))
        var random = SeededRandom(seed: 1)
        for _ in 0..<20 {
            for _ in 0..<60 {
                let size = random.below(random.chance(0.02) ? 20_000 : 300)
                let key = Array("k/\(random.below(2))/\(random.below(400))".utf8)
                let put = PutRequest(key: key, value: [UInt8](repeating: 7, count: size))
                var answer = WireWriter()
                try keyspace.put(put, header: ResponseHeader(), into: &answer)
            }
            try keyspace.compact(keyspace.currentRevision - 30)
            while keyspace.isCompacting { _ = keyspace.compactStep(limit: 100) }
            try database.commit(keyspace.store.seal())
            keyspace.store.committed(database.committedNumber)
        }
    }

    /// Has a few requests change what is there, and each change written.
    private static func use(
        _ keyspace: Keyspace<LMDBBackend>,
        of database: LMDBDatabase,
        _ random: inout SeededRandom
    ) throws {
        keyspace.lessor.promote(extension: 1)
        var answer = WireWriter()
        let header = ResponseHeader()
        var requests = RandomRequests(random: random.split(), keySpread: 6)
        for _ in 0..<6 {
            _ = try? keyspace.put(requests.put(leases: [1, 2]), header: header, into: &answer)
            _ = try? keyspace.range(requests.range(current: 5), header: header, into: &answer)
            keyspace.deleteRange(requests.delete(), header: header, into: &answer)
            try database.commit(keyspace.store.seal())
            keyspace.store.committed(database.committedNumber)
        }
        _ = try? keyspace.hash(0)
    }

    /// A whole file whose rows say anything.
    private static func file(_ random: inout SeededRandom) -> [UInt8] {
        var rows: [(key: [UInt8], value: [UInt8])] = []
        for number in 0..<(1 + random.below(8)) {
            let main = random.chance(0.1) ? random.int64() : Int64(2 + number)
            let sub = random.chance(0.05) ? random.int64() : 0
            var value = KeyValue(
                key: Array("k/\(random.below(2))/\(random.below(3))".utf8),
                createRevision: random.chance(0.1) ? random.int64() : main,
                modRevision: main,
                version: random.chance(0.1) ? random.int64() : 1,
                value: random.bytes(),
                lease: Int64(random.below(4))
            )
            let isDeletion = random.chance(0.2)
            if isDeletion { value = KeyValue(key: value.key) }
            let key = RevisionKey.encode(Revision(main, sub), isDeletion: isDeletion)
            rows.append((key, value.encode()))
        }
        rows.sort { $0.key.lexicographicallyPrecedes($1.key) }
        rows = rows.enumerated().filter { $0 == 0 || rows[$0 - 1].key != $1.key }.map(\.element)
        var plan = BoltPlan()
        plan.bucket(Array("key".utf8))
        for row in rows { plan.row(keyBytes: row.key.count, valueBytes: row.value.count) }
        let lease = StoredLease(id: 1, ttl: random.int64(), remainingTTL: random.int64()).encode()
        let leaseKey: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 1]
        plan.bucket(Array("lease".utf8))
        plan.row(keyBytes: leaseKey.count, valueBytes: lease.count)
        var writer = BoltWriter(plan.finish())
        writer.bucket(Array("key".utf8))
        for row in rows { writer.row(row.key.span, row.value.span) }
        writer.bucket(Array("lease".utf8))
        writer.row(leaseKey.span, lease.span)
        writer.finish()
        var bytes: [UInt8] = []
        writer.withOutput { output in bytes = output.withUnsafeBufferPointer { Array($0) } }
        return bytes
    }

    /// Requests of clients to a member that is alone, with numbers that no client means.
    static let requests = FuzzTarget(name: "requests") {
        { random in
            let member = try FuzzedMember(of: 1, seed: random.next())
            member.core.tick(30)
            member.settle()
            var requests = RandomRequests(random: random.split(), keySpread: 6)
            for _ in 0..<30 {
                for _ in 0..<random.below(4) { Self.ask(member, &random, &requests) }
                if random.chance(0.5) { member.core.tick(UInt64(random.below(50))) }
                if random.chance(0.02) { member.core.tick(1 << 40) }
                member.settle()
            }
            if member.isOver { throw FixtureError("client requests stopped the member") }
        }
    }

    private static func ask(
        _ member: FuzzedMember,
        _ random: inout SeededRandom,
        _ requests: inout RandomRequests
    ) {
        let revision = member.core.revision
        let lease = random.chance(0.8) ? Int64(random.below(4)) : random.int64()
        switch random.below(24) {
        case 0...4: member.ask(.put(requests.put(leases: [1, 2, 3])))
        case 5, 6: member.ask(.range(requests.range(current: revision)))
        case 7, 8: member.ask(.txn(requests.txn(current: revision, leases: [1, 2])))
        case 9: member.ask(.deleteRange(requests.delete()))
        case 10: member.ask(.range(.random(using: &random, depth: 2)))
        case 11: member.ask(.txn(.random(using: &random, depth: 6)))
        case 12: member.ask(.put(.random(using: &random, depth: 1)))
        case 13:
            let compaction = CompactionRequest(
                revision: random.chance(0.7) ? revision - 1 : random.int64(),
                physical: random.chance(0.5)
            )
            member.ask(.compact(compaction))
        case 14: member.ask(.leaseGrant(LeaseGrantRequest(ttl: random.int64(), id: lease)))
        case 15: member.ask(.leaseRevoke(LeaseRevokeRequest(id: lease)))
        case 16: member.ask(.leaseKeepAlive(LeaseKeepAliveRequest(id: lease)))
        case 17: member.ask(.leaseTimeToLive(LeaseTimeToLiveRequest(id: lease, keys: true)))
        case 18: member.ask(.hashKV(HashKVRequest(revision: random.int64())))
        case 19: member.ask(.alarm(.random(using: &random, depth: 1)))
        case 20: Self.askOfMembers(member, &random)
        case 21: member.core.watch(UInt64(random.below(3)), .random(using: &random, depth: 1))
        case 22:
            member.core.watch(
                UInt64(random.below(3)),
                WatchCreateRequest(
                    key: requests.key(),
                    rangeEnd: random.chance(0.5) ? [0] : [],
                    startRevision: random.chance(0.5) ? 1 + Int64(random.below(9)) : random.int64(),
                    prevKV: true,
                    watchID: random.chance(0.5) ? 0 : random.int64()
                )
            )
        default:
            member.core.cancelWatch(UInt64(random.below(3)), random.int64())
            member.core.requestProgress(UInt64(random.below(3)))
            member.core.blockStream(UInt64(random.below(3)), random.chance(0.5))
            if random.chance(0.3) { member.core.closeStream(UInt64(random.below(3))) }
        }
    }

    private static func askOfMembers(_ member: FuzzedMember, _ random: inout SeededRandom) {
        let id = random.chance(0.6) ? UInt64(random.below(4)) : random.uint64()
        let urls = [random.damaged("http://127.0.0.1:2380")]
        switch random.below(7) {
        case 0: member.ask(.memberAdd(MemberAddRequest(peerURLs: urls, isLearner: true), id: id))
        case 1: member.ask(.memberRemove(MemberRemoveRequest(id: id)))
        case 2: member.ask(.memberUpdate(MemberUpdateRequest(id: id, peerURLs: urls)))
        case 3: member.ask(.memberPromote(MemberPromoteRequest(id: id)))
        case 4: member.ask(.memberList(MemberListRequest(linearizable: true)))
        case 5: member.ask(.moveLeader(MoveLeaderRequest(targetID: id)))
        default: member.ask(.status(StatusRequest()))
        }
    }

    /// Messages of peers to one of three members.
    static let peers = FuzzTarget(name: "peers") {
        { random in
            let member = try FuzzedMember(of: 3, seed: random.next())
            for _ in 0..<60 {
                let core = member.core
                for _ in 0..<random.below(4) {
                    member.hear(random.raftMessage(term: core.term, index: core.lastIndex))
                }
                if random.chance(0.3) { core.tick(UInt64(random.below(30))) }
                if random.chance(0.2) { member.ask(.put(PutRequest(key: [1], value: [2]))) }
                if random.chance(0.1) { core.peerUnreachable(UInt64(random.below(4))) }
                if random.chance(0.05) { core.campaign() }
                member.settle()
                // Ending with a sentence is a way to deal with them.
                if member.isOver { return }
            }
        }
    }
}
