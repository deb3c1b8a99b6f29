import Basics
import EtcdAPI
import EtcdAPISupport
import Histories
import NIOCore
import PeerTransport
import Raft
import ReplicaCore
import Simulator
import Storage
import StoreBasics

extension FuzzTarget {
    /// Every message of the API, of the log and of raft.
    static let messages = FuzzTarget(name: "messages") {
        { random in
            let type = random.pick(everyMessage)
            Self.decode(type, &random)
            let message = random.raftMessage(term: random.uint64(), index: random.uint64())
            let bytes = random.damaged(message.encode())
            if let read = try? Message(decoding: bytes) { _ = read.encode() }
            if let logged = try? LoggedRequest(decoding: bytes) { _ = "\(logged)" }
        }
    }

    private static func decode<M: RandomMessage>(_ type: M.Type, _ random: inout SeededRandom) {
        let bytes = random.damaged(type.random(using: &random, depth: 4).encode())
        guard let read = try? type.init(decoding: bytes) else { return }
        _ = read.encode()
        _ = try? LoggedRequest(decoding: bytes)
    }

    /// What is posted to the gateway, and what it is given to write.
    static let json = FuzzTarget(name: "json") {
        { random in
            let (schema, type) = random.pick(gatewayMessages)
            let (wire, text) = try type.randomJSON(schema, using: &random)
            let damaged = random.damaged(text)
            _ = try? schema.encode(json: damaged, random.pick([.before36, .from36]))
            var splitter = JSONSplitter()
            for byte in damaged { _ = try? splitter.take(byte) }
            let answer = random.damaged(wire)
            var writer = JSONWriter()
            try? schema.write(answer.span, to: &writer)
        }
    }

    /// Log segments and snapshot files, damaged or with numbers that no log reaches, and a member that
    /// goes on from what is found in them.
    static let log = FuzzTarget(name: "log") {
        { random in
            var disk = try Self.sampleLog(&random)
            let files = try (disk.files(in: .wal) + disk.files(in: .snap)).sorted {
                $0.name < $1.name
            }
            for _ in 0..<random.below(3) {
                disk.corrupt(random.pick(files)) { $0 = random.damaged($0) }
            }
            if random.chance(0.1) { disk.lose(random.pick(files)) }
            let found: RecoveredLog?
            do throws(StorageError) {
                found = try Recovery.open(disk, segmentBytes: 2048)
            } catch {
                _ = error.description
                return
            }
            guard let found else { return }
            try disk.perform(found.steps)
            _ = try Recovery.open(disk, segmentBytes: 2048)
            guard let member = try? FuzzedMember(on: found, seed: random.next()) else { return }
            for _ in 0..<3 {
                member.core.tick(30)
                member.ask(.put(PutRequest(key: [1], value: [2])))
                member.settle()
            }
        }
    }

    /// A log that our writer wrote, but for records that it never would.
    private static func sampleLog(_ random: inout SeededRandom) throws -> SimulatedDisk {
        var disk = SimulatedDisk()
        var steps: [DiskStep] = []
        let identity = WALMetadata(nodeID: 1, clusterID: 2)
        var writer = WALWriter(creating: identity, segmentBytes: 2048, into: &steps)
        let member = ClusterMember(id: 1, name: "m1", peerURLs: ["http://127.0.0.1:1"])
        let founded = try NewCluster(members: [member]).entries
        writer.append(founded)
        let first = UInt64(founded.count) + 1
        for index in first...(first + UInt64(random.below(40))) {
            let data = random.chance(0.1) ? random.bytes() : []
            writer.append([Entry(term: 1, index: index, data: data)])
            writer.set(HardState(term: 1, vote: 1, commit: index))
            _ = writer.flush(into: &steps)
            guard random.chance(0.1) else { continue }
            let voters = ConfState(voters: [1])
            let metadata = SnapshotMetadata(confState: voters, index: index, term: 1)
            writer.save(Snapshot(metadata: metadata), into: &steps)
        }
        try disk.perform(steps)
        guard random.chance(0.5) else { return disk }
        // Whole records, with their checks, that say anything.
        var encoder = WALRecordEncoder()
        encoder.appendCRC()
        encoder.append(.metadata, identity.encode())
        for _ in 0..<random.below(8) {
            switch random.below(4) {
            case 0: encoder.append(.snapshot, WALSnapshot(index: random.uint64(), term: 1).encode())
            case 1:
                let state = HardState(
                    term: random.uint64(),
                    vote: random.uint64(),
                    commit: random.uint64()
                )
                encoder.append(.state, state.encode())
            default:
                let entry = Entry(term: random.uint64(), index: random.uint64(), data: [1])
                encoder.append(.entry, entry.encode())
            }
        }
        let bytes = encoder.take()
        let file = StoredFile.segment(sequence: random.pick([0, 1, .max]), index: random.uint64())
        try disk.perform(.write(file, offset: 0, bytes: bytes))
        return disk
    }

    /// What members tell each other of the cluster, in JSON.
    static let membership = FuzzTarget(name: "membership") {
        var model = ClusterModel()
        for id in UInt64(1)...3 {
            let member = ClusterMember(id: id, name: "m\(id)", peerURLs: ["http://127.0.0.1:\(id)"])
            _ = model.replay(ConfChange(nodeID: id, context: member.encodeJSON()))
        }
        let dump = model.v2Dump()
        let list = ClusterMember.encodeList(model.members)
        return { random in
            if let read = try? ClusterModel(v2Dump: random.damaged(dump)) { _ = read.v2Dump() }
            if let read = try? ClusterMember.decodeList(random.damaged(list)) {
                _ = ClusterMember.encodeList(read)
            }
            _ = try? PeerHash.revision(
                decodingJSON: random.damaged(Array(#"{"revision":12}"#.utf8))
            )
            let text = random.damaged("http://127.0.0.1:2380")
            _ = try? MemberURL(peer: text)
            _ = try? PeerURLs.check([text])
            _ = ServerVersion(random.damaged("3.6.14"))
            _ = ClusterVersion(random.damaged("3.6.14"))
        }
    }

    /// Streams of peers, in pieces.
    static let streams = FuzzTarget(name: "streams") {
        { random in
            let kind = random.pick(StreamKind.allCases)
            var encoder = StreamEncoder(kind: kind)
            var bytes = ByteBuffer()
            for index in 0..<UInt64(random.below(6)) {
                encoder.encode(random.raftMessage(term: 2, index: index), into: &bytes)
                if random.chance(0.2) { encoder.encodeLinkHeartbeat(into: &bytes) }
            }
            var rest = random.damaged(Array(bytes.readableBytesView))[...]
            var decoder = StreamDecoder(kind: kind, local: 1, remote: 2, bytesMax: 1 << 20)
            while !rest.isEmpty {
                let piece = rest.prefix(1 + random.below(rest.count))
                rest = rest.dropFirst(piece.count)
                do { try decoder.decode(ByteBuffer(bytes: piece)) { _ = $0.fault } } catch {
                    return
                }
            }
        }
    }
}

extension SeededRandom {
    /// A message of raft's around a term and an index, its parts fitting each other or not.
    mutating func raftMessage(term: UInt64, index: UInt64) -> Message {
        func near(_ number: UInt64, _ random: inout SeededRandom) -> UInt64 {
            random.chance(0.05) ? random.uint64() : number &+ UInt64(random.below(4)) &- 1
        }
        var message = Message(
            type: MessageType(rawValue: Int32(self.below(25))),
            to: 1,
            from: UInt64(1 + self.below(4)),
            term: near(term, &self),
            logTerm: near(term, &self),
            index: near(index, &self)
        )
        for number in 0..<UInt64(self.below(4)) {
            message.entries.append(
                Entry(
                    type: EntryType(rawValue: Int32(self.chance(0.9) ? 0 : self.below(4))),
                    term: self.chance(0.9) ? message.logTerm : near(term, &self),
                    index: self.chance(0.95) ? message.index &+ number &+ 1 : self.uint64(),
                    data: self.chance(0.7) ? [] : self.bytes()
                )
            )
        }
        message.commit = near(index, &self)
        message.reject = self.chance(0.3)
        message.rejectHint = near(index, &self)
        if self.chance(0.3) { message.context = self.bytes() }
        if message.type == .snap || self.chance(0.05) {
            let voters = (0..<self.below(5)).map { _ in UInt64(self.below(5)) }
            let metadata = SnapshotMetadata(
                confState: ConfState(voters: voters, learners: self.chance(0.2) ? [4] : []),
                index: near(index &+ 2, &self),
                term: near(term, &self)
            )
            message.snapshot = Snapshot(
                data: self.chance(0.5) ? [] : self.bytes(),
                metadata: metadata
            )
        }
        return message
    }
}
