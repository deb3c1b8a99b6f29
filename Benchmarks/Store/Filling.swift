import Basics
import EtcdAPI
import GRPCTransport
import NIOCore
import Platform

/// Writes keys in order, several in a transaction; with a step of 2, it writes every second one.
final class Filling: Sendable {
    private let batch: Int
    private let step: Int
    private let value: [UInt8]
    private let connections: Connections
    private let end: Int
    private let nextKey: NIOLoopBoundBox<Int>
    private let open: NIOLoopBoundBox<Int>
    private let done: EventLoopPromise<Void>

    init(_ connections: Connections, first: Int, count: Int, bytes: Int, batch: Int, step: Int) {
        self.batch = batch
        self.step = step
        self.value = [UInt8](repeating: 0x76, count: bytes)
        self.connections = connections
        self.end = first + count
        self.nextKey = .makeBoxSendingValue(first, eventLoop: connections.loop)
        self.open = .makeBoxSendingValue(0, eventLoop: connections.loop)
        self.done = connections.loop.makePromise()
    }

    func run() async throws {
        self.connections.loop.execute {
            self.open.value = self.connections.all.count
            for connection in self.connections.all { self.next(connection) }
        }
        try await self.done.futureResult.get()
    }

    private func next(_ connection: GRPCConnection) {
        let first = self.nextKey.value
        let last = min(first + self.batch * self.step, self.end)
        guard first < last else {
            self.open.value -= 1
            if self.open.value == 0 { self.done.succeed() }
            return
        }
        self.nextKey.value = last
        let operations = stride(from: first, to: last, by: self.step).map {
            RequestOp(request: .requestPut(PutRequest(key: keyName($0), value: self.value)))
        }
        connection.unary(
            "/etcdserverpb.KV/Txn",
            ByteBuffer(bytes: TxnRequest(success: operations).encode()),
            deadline: .now() + .seconds(30)
        ) { result in
            do {
                let response = try TxnResponse(decoding: Array(try result.get().readableBytesView))
                guard response.succeeded else {
                    throw BenchError("a transaction was not carried out")
                }
                self.next(connection)
            } catch {
                self.done.fail(error)
            }
        }
    }
}

/// Asks a member that is starting until it answers a linearizable read.
struct FirstRead {
    private let endpoint: String
    private let dialler: Dialler

    init(_ endpoint: String, _ dialler: Dialler) {
        self.endpoint = endpoint
        self.dialler = dialler
    }

    /// The time of the first answer, on the machine's monotonic clock, in nanoseconds.
    func succeeded() async throws -> Int64 {
        let (host, port) = try Connections.address(self.endpoint)
        let deadline = NIODeadline.now() + .seconds(120)
        while NIODeadline.now() < deadline {
            if let time = await self.attempt(host, port) { return time }
            try await Task.sleep(for: .milliseconds(2))
        }
        throw BenchError("\(self.endpoint) answered no linearizable read within two minutes")
    }

    private func attempt(_ host: String, _ port: Int) async -> Int64? {
        do {
            let connection = try await self.dialler.connect((host, port))
            defer { Task { await connection.close() } }
            for _ in 0..<200 {
                let answer = try? await connection.unary(
                    "/etcdserverpb.KV/Range",
                    ByteBuffer(bytes: RangeRequest(key: keyName(0)).encode()),
                    deadline: .now() + .milliseconds(500)
                )
                if let answer {
                    _ = try RangeResponse(decoding: Array(answer.readableBytesView))
                    return MonotonicClock.now()
                }
                guard connection.isActive else { return nil }
                try await Task.sleep(for: .milliseconds(2))
            }
            return nil
        } catch {
            return nil
        }
    }
}
