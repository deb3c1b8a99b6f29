import Basics
import EtcdAPI
import EtcdAPISupport
import Raft
import ReplicaCore
import TestSupport
import V2

extension FuzzTarget {
    /// Entries of the v2 API that a peer passes on, and the snapshot's text of what they leave.
    static let v2 = FuzzTarget(name: "v2") {
        { random in
            let member = try FuzzedMember(of: 1, seed: random.next())
            member.core.tick(30)
            member.settle()
            for _ in 0..<30 {
                let entry = Entry(data: random.v2Entry())
                member.hear(Message(type: .prop, to: 1, from: 2, entries: [entry]))
                member.ask(.v2(random.v2Command()))
                member.core.tick(5)
                member.core.expireV2(at: random.int64())
                member.settle()
                if member.isOver { return }
            }
            let dump = member.core.v2Store.dump()
            guard try V2Store(dump: dump).dump() == dump else {
                throw FixtureError("the v2 store differs after a dump and reload")
            }
            guard var store = try? V2Store(dump: random.damaged(dump)) else { return }
            for _ in 0..<10 {
                let command = random.v2Command()
                _ = try? store.apply(command)
                _ = store.get(command.path, isRecursive: true, at: random.int64())
                _ = try? store.events(
                    for: V2Watch(.keys, isRecursive: true, since: random.uint64())
                )
                _ = store.expire(at: random.int64())
            }
            _ = (store.dump(), V2Accounts(store).describeUsers(), V2Accounts(store).describeRoles())
        }
    }
}

extension SeededRandom {
    private mutating func v2Key() -> String {
        (0..<self.below(4)).map { _ in "/" + self.pick(["a", "b", "_c", "..", "", "users", "é"]) }
            .joined()
    }

    fileprivate mutating func v2Command() -> V2Command {
        let path = self.pick([V2Path.keys, .keys, .accounts, .root]).appending(self.v2Key())
        var command = V2Command(
            self.pick([.put, .put, .post, .delete]),
            path,
            Array(self.string().utf8)
        )
        command.isDirectory = self.chance(0.3)
        command.isRecursive = self.chance(0.3)
        command.isRefresh = self.chance(0.1)
        command.prevExist = self.pick([nil, nil, true, false])
        command.prevIndex = self.chance(0.8) ? 0 : self.uint64()
        command.expiry = self.chance(0.6) ? nil : self.int64()
        command.time = self.int64()
        return command
    }

    fileprivate mutating func v2Entry() -> [UInt8] {
        var request = V2Request.random(using: &self, depth: 1)
        request.method = self.pick(["PUT", "PUT", "POST", "DELETE", "SYNC", "QGET", "GET"])
        request.path = self.pick(["/1", "/1", "/2", "/0", "/0/members", ""]) + self.v2Key()
        if self.chance(0.8) { (request.prevValue, request.prevIndex) = ("", 0) }
        return self.chance(0.02) ? self.damaged(request.encode()) : request.encode()
    }

    /// Requests to the v2 API, one behind the other; none adds a member, which would end the quorum.
    mutating func v2Requests() -> [UInt8] {
        var text = ""
        for _ in 0..<(1 + self.below(3)) {
            let fields = (0..<self.below(4)).map { _ in
                let name = self.pick([
                    "value", "ttl", "dir", "prevExist", "prevValue", "prevIndex", "refresh", "wait",
                    "waitIndex", "stream", "recursive", "quorum", "noValueOnSuccess",
                ])
                return name + "="
                    + (self.chance(0.5) ? self.pick(["true", "", "%ff", "%"]) : self.number())
            }.joined(separator: "&")
            let (path, body) = self.pick([
                ("keys" + self.v2Key(), fields), ("keys" + self.v2Key() + "?" + fields, ""),
                ("auth/roles/a", #"{"role":"a","grant":{"kv":{"read":["","*"],"write":null}}}"#),
                ("auth/users/a", #"{"user":"a","grant":["a","../x"]}"#), ("auth/users", ""),
                ("auth/enable", ""), ("members/1", #"{"peerURLs":["x"]}"#), ("machines", ""),
                ("stats/" + self.pick(["self", "store", "leader"]), ""),
            ])
            text +=
                "\(self.pick(["GET", "HEAD", "PUT", "PUT", "POST", "DELETE"])) /v2/\(path) HTTP/1.1\r\n"
            let type = body.first == "{" ? "json" : "x-www-form-urlencoded"
            text +=
                "Content-Type: application/\(type)\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
        }
        return self.chance(0.3) ? self.damaged(Array(text.utf8)) : Array(text.utf8)
    }
}
