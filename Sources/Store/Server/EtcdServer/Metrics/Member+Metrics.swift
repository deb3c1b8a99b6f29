import Basics
import EtcdAPI
import GRPCTransport
import HTTP
import NIOCore
import PeerTransport
import Platform
import ReplicaCore
import StorePlatform

extension Member {
    /// Answers `/metrics`.
    func metrics() -> HTTPResponse {
        self.probePeers()
        var text = ""
        for metric in Metric.all { metric.write(of: self, to: &text) }
        return HTTPResponse(
            status: 200,
            contentType: "text/plain; version=0.0.4; charset=utf-8",
            body: Array(text.utf8)
        )
    }

    /// Answers `/debug/vars`, with those of etcd's variables that are not Go's own.
    func variables() -> HTTPResponse {
        var writer = JSONWriter()
        writer.object { writer in
            writer.name("cmdline")
            writer.strings(Redaction.arguments(CommandLine.arguments))
            writer.name("file_descriptor_limit")
            writer.uint64(OwnUsage.openFilesMax)
            writer.name("raft.status")
            writer.object { writer in
                let core = self.core
                writer.member("id", String(core.id, radix: 16))
                writer.member("lead", String(core.leader, radix: 16))
                for (name, value) in [
                    ("term", core.term), ("commit", core.commitIndex),
                    ("applied", core.appliedIndex),
                ] {
                    writer.name(name)
                    writer.uint64(value)
                }
            }
        }
        return .json(writer.bytes)
    }

    /// Times a question to each peer, for the next scrape: a member that nobody watches asks nothing.
    func probePeers() {
        let ids = self.transport?.traffic.map(\.id) ?? []
        self.counts.roundTrips = self.counts.roundTrips.filter { ids.contains($0.key) }
        for id in ids {
            guard let url = self.urls(of: id).first, self.counts.probed.insert(id).inserted else {
                continue
            }
            let began = MonotonicClock.now()
            let answer = HTTPClient.get(
                url,
                path: "/raft/probing",
                tls: self.configuration.peerTLS,
                timeout: self.configuration.peerRequestTimeout,
                on: self.loop
            )
            answer.assumeIsolated().whenComplete { result in
                self.counts.probed.remove(id)
                guard case .success = result else { return }
                let took = MonotonicClock.now() - began
                self.counts.roundTrips[id, default: Histogram(from: 100_000, count: 16)].add(took)
                self.counts.lastRoundTrips[id] =
                    self.counts.lastRoundTrips[id, default: []].suffix(99) + [took]
            }
        }
    }

    // Families with labels.

    var alarmSeries: [Series] {
        self.core.cluster.alarms.map(\.message).map { alarm in
            let id = String(alarm.memberID, radix: 16)
            return Series([("alarm_type", Self.name(of: alarm.alarm)), ("server_id", id)], 1)
        }
    }

    func peerSeries(_ label: String, _ value: (PeerTraffic) -> Int) -> [Series] {
        (self.transport?.traffic ?? []).map {
            Series([(label, String($0.id, radix: 16))], value($0.traffic))
        }
    }

    func linkSeries(_ value: (_ isActive: Bool, PeerTraffic) -> Int) -> [Series] {
        (self.transport?.traffic ?? []).map { id, traffic in
            let ends = [
                ("Local", String(self.core.id, radix: 16)), ("Remote", String(id, radix: 16)),
            ]
            return Series(ends, value(self.transport?.activeSince(id) != nil, traffic))
        }
    }

    var roundTripSeries: [Series] {
        self.counts.roundTrips.sorted { $0.key < $1.key }.map {
            Series([("To", String($0.key, radix: 16))], $0.value)
        }
    }

    /// Every method has its series from the start: the first call would be missing in a rate otherwise.
    func methodSeries(_ make: (Series.Labels, MethodCounts) -> [Series]) -> [Series] {
        Method.all.flatMap { make($0.shape.labels, self.counts.methods[$0.number]) }
    }

    func healthCheckSeries(_ make: (Series.Labels, HealthCheckCounts) -> [Series]) -> [Series] {
        self.counts.healthChecks.sorted { $0.key.lexicographicallyPrecedes($1.key) }.flatMap {
            make([("name", $0.key[1]), ("type", $0.key[0])], $0.value)
        }
    }

    func snapshotSeries(
        _ label: String,
        _ make: (Series.Labels, SnapshotCounts) -> Series
    ) -> [Series] {
        self.counts.snapshots.sorted { $0.key < $1.key }.map {
            make([(label, String($0.key, radix: 16))], $0.value)
        }
    }

    var knownPeerSeries: [Series] {
        let local = String(self.core.id, radix: 16)
        return self.core.members.map {
            Series([("Local", local), ("Remote", String($0.id, radix: 16))], 1)
        }
    }

    /// Reading the client's version from every call's metadata would cost more than it tells.
    var clientRequestSeries: [Series] {
        [false, true].map { isStream in
            let count = Method.all.filter { $0.shape.serverStreams == isStream }
                .reduce(0) { $0 + self.counts.methods[$1.number].started }
            let type = isStream ? "stream" : "unary"
            return Series([("client_api_version", "unknown"), ("type", type)], count)
        }
    }

    var requestDurationSeries: [Series] {
        Method.all.flatMap { method in
            method.shape.requestType.map {
                self.counts.methods[method.number].durations.series([("type", $0)])
            } ?? []
        }
    }

    func ownDurations(of path: String) -> CallDurations? {
        self.counts.methods[Method.at(path).number].ownDurations
    }

    var statusSeries: [Series] {
        self.methodSeries { labels, counts in
            GRPCStatusCode.allCases.map {
                Series([("grpc_code", $0.label)] + labels, counts.ended(with: $0))
            }
        }
    }
}

extension CallDurations {
    /// As in etcd, a series appears with its first call.
    func series(_ labels: Series.Labels) -> [Series] {
        [("false", self.failed), ("true", self.succeeded)].filter { !$0.1.isEmpty }.map {
            Series([("success", $0.0)] + labels, $0.1)
        }
    }
}

extension RPCShape {
    /// etcd's name for a request that reads keys or goes through the Raft log; nil for others.
    fileprivate var requestType: String? {
        let parts = self.path.split(separator: "/").map(String.init)
        switch self.path {
        case RPC.compact: return "Compaction"
        case RPC.range, RPC.put, RPC.deleteRange, RPC.txn, RPC.leaseGrant, RPC.leaseRevoke,
            RPC.alarm:
            return parts[1]
        case _ where parts[0] == "etcdserverpb.Auth":
            return "Auth" + parts[1].trimmingPrefix("Auth")
        default: return nil
        }
    }

    fileprivate var labels: Series.Labels {
        let parts = self.path.split(separator: "/").map(String.init)
        let kind =
            self.clientStreams ? "bidi_stream" : self.serverStreams ? "server_stream" : "unary"
        return [("grpc_method", parts[1]), ("grpc_service", parts[0]), ("grpc_type", kind)]
    }
}

extension GRPCStatusCode {
    private static let labels = [
        "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound",
        "AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted",
        "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated",
    ]

    /// As Go spells it.
    fileprivate var label: String { Self.labels[self.rawValue] }
}
