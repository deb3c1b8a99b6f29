import Basics
import HTTP
import NIOHTTP1
import PeerTransport
import ReplicaCore
import V2

/// `/v2/stats`.
extension V2Exchange {
    func serveStatistics(_ name: String) {
        guard ["store", "self", "leader"].contains(name) else { return self.send(.notFound) }
        guard self.allows(.GET) else { return }
        self.admit(.status) {
            let member = self.member
            var writer = JSONWriter()
            switch name {
            case "store": writer.bytes = member.v2.statistics(of: member.core.v2Store)
            case "self": writer.object(member.writeOwnStatistics)
            case _ where member.core.isLeader: writer.object(member.writeFollowers)
            default: return self.send(V2Refusal(403, "not current leader"))
            }
            self.send(.json(writer.bytes))
        }
    }
}

extension Member {
    fileprivate func writeOwnStatistics(to writer: inout JSONWriter) {
        writer.member("name", self.configuration.name)
        writer.member("id", String(self.core.id, radix: 16))
        writer.member("state", self.core.isLeader ? "StateLeader" : "StateFollower")
        writer.member("startTime", V2Time.text(Int64(self.counts.startTime * 1e9)))
        writer.name("leaderInfo")
        writer.object {
            let seconds = Double((V2Service.wallTime - self.counts.leaderSince) / 1_000_000) / 1e3
            $0.member("leader", self.core.leader == 0 ? "" : String(self.core.leader, radix: 16))
            $0.member("uptime", "\(seconds)s")
            $0.member("startTime", V2Time.text(self.counts.leaderSince))
        }
        writer.name("recvAppendRequestCnt")
        writer.uint64(self.counts.appendsReceived)
        writer.name("sendAppendRequestCnt")
        writer.uint64(self.counts.appendsSent.reduce(0) { $0 + $1.count })
    }

    /// Latencies are those of probes, in milliseconds; each question has another one sent.
    fileprivate func writeFollowers(to writer: inout JSONWriter) {
        self.probePeers()
        writer.member("leader", String(self.core.id, radix: 16))
        writer.name("followers")
        writer.object {
            for (id, traffic) in self.transport?.traffic ?? [] {
                $0.name(String(id, radix: 16))
                $0.object {
                    $0.name("latency")
                    $0.object {
                        Self.write(latencies: self.counts.lastRoundTrips[id] ?? [], to: &$0)
                    }
                    $0.name("counts")
                    $0.object {
                        $0.name("fail")
                        $0.uint64(UInt64(traffic.failures))
                        $0.name("success")
                        $0.uint64(self.counts.appendsSent.first { $0.to == id }?.count ?? 0)
                    }
                }
            }
        }
    }

    private static func write(latencies nanoseconds: [Int64], to writer: inout JSONWriter) {
        let times = nanoseconds.map { Double($0) / 1e6 }
        let count = Double(max(1, times.count))
        let mean = times.reduce(0, +) / count
        let variance = times.map { ($0 - mean) * ($0 - mean) }.reduce(0, +) / count
        for (name, value) in [
            ("current", times.last), ("average", mean),
            ("standardDeviation", variance.squareRoot()), ("minimum", times.min()),
            ("maximum", times.max()),
        ] {
            writer.name(name)
            // The writer knows no fractions: it gets the whole part, and the rest is put behind.
            let micros = UInt64((value ?? 0) * 1e3)
            writer.uint64(micros / 1_000)
            writer.bytes += ".\(String(1_000 + micros % 1_000).dropFirst())".utf8
        }
    }
}
