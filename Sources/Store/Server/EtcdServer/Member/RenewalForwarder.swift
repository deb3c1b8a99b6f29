import Basics
import HTTP
import NIOCore
import NIOHTTP1
import TLS

/// Sends a follower's lease renewals to one leader in batches, on a connection that stays open.
///
/// Renewals that arrive while a batch is in flight form the next one. If the response is late, the next batch
/// takes a new connection. A reused connection may have died silently, so a batch that takes much
/// longer than the fastest one on it fails early, and is retried before its leases expire.
final class RenewalForwarder {
    enum Outcome {
        /// The TTL, or `RenewalBatch.notFound`.
        case answered(Int64)
        case failed
        /// The leader is etcd or an older ternd, and needs one request per renewal.
        case unsupported
    }

    private typealias Connection = (exchange: HTTPExchange, url: MemberURL)

    private struct Renewal {
        let lease: Int64
        let deadline: NIODeadline
        let completion: (Outcome) -> Void
    }

    /// How long the next batch waits for the response to the last.
    private static let waitMax: TimeAmount = .milliseconds(100)
    /// How long a batch on a reused connection may take beyond twice the time of its fastest.
    private static let reusedSlack: TimeAmount = .milliseconds(500)

    let leader: UInt64
    private let urls: [MemberURL]
    private let tls: TLSContext?
    private let slots: ForwardSlots
    private let loop: any EventLoop
    private var waiting: [Renewal] = []
    /// Sends the waiting renewals when it fires; nil while no batch is queued or in flight.
    private var timer: Scheduled<Void>?
    private var lastBatch = 0
    private var idle: (connection: Connection, fastest: TimeAmount)?
    private var isSupported = true

    init(
        leader: UInt64,
        urls: [MemberURL],
        tls: TLSContext?,
        slots: ForwardSlots,
        on loop: any EventLoop
    ) {
        self.leader = leader
        self.urls = urls
        self.tls = tls
        self.slots = slots
        self.loop = loop
    }

    deinit { self.idle?.connection.exchange.fail("finished") }

    func renew(_ lease: Int64, deadline: NIODeadline, _ completion: @escaping (Outcome) -> Void) {
        guard self.isSupported else { return completion(.unsupported) }
        self.waiting.append(Renewal(lease: lease, deadline: deadline, completion: completion))
        if self.timer == nil { self.sendWaiting(in: .zero) }
    }

    private func sendWaiting(in delay: TimeAmount) {
        self.timer?.cancel()
        self.timer = self.loop.assumeIsolated().scheduleTask(in: delay) {
            self.timer = nil
            guard !self.waiting.isEmpty else { return }
            self.sendWaiting(in: Self.waitMax)
            let all = self.waiting
            self.waiting.removeAll()
            for start in stride(from: 0, to: all.count, by: RenewalBatch.leasesMax) {
                self.send(Array(all[start...].prefix(RenewalBatch.leasesMax)))
            }
        }
    }

    private func send(_ batch: [Renewal]) {
        self.lastBatch += 1
        let number = self.lastBatch
        let deadline = batch.reduce(NIODeadline.distantPast) { max($0, $1.deadline) }
        let body = ByteBuffer(bytes: RenewalBatch.encode(batch.map(\.lease)))
        self.slots.acquire(for: self.leader) {
            self.post(body, deadline) { response in
                self.slots.release(for: self.leader)
                if number == self.lastBatch { self.sendWaiting(in: .zero) }
                self.complete(batch, response)
            }
        }
    }

    private func complete(_ batch: [Renewal], _ response: HTTPResponse?) {
        // A proxy may refuse an unknown path with another status than 404.
        if let response, (400..<500).contains(response.status) { self.isSupported = false }
        guard let response, response.status == 200, let ttls = RenewalBatch.decode(response.body),
            ttls.count == batch.count
        else {
            for renewal in batch { renewal.completion(self.isSupported ? .failed : .unsupported) }
            return
        }
        for (renewal, ttl) in zip(batch, ttls) {
            renewal.completion(ttl < 0 ? .failed : .answered(ttl))
        }
    }

    private func post(
        _ body: ByteBuffer,
        _ deadline: NIODeadline,
        _ completion: @escaping (HTTPResponse?) -> Void
    ) {
        if let (idle, fastest) = self.idle.take(), idle.exchange.isIdle {
            let timeout = min(fastest * 2 + Self.reusedSlack, deadline - .now())
            return self.post(body, on: idle, fastest: fastest, timeout: timeout, completion)
        }
        self.connect(self.urls[...], deadline) { connection in
            guard let connection else { return completion(nil) }
            self.post(body, on: connection, fastest: nil, timeout: deadline - .now(), completion)
        }
    }

    private func post(
        _ body: ByteBuffer,
        on connection: Connection,
        fastest: TimeAmount?,
        timeout: TimeAmount,
        _ completion: @escaping (HTTPResponse?) -> Void
    ) {
        var head = HTTPRequestHead(version: .http1_1, method: .POST, uri: RenewalBatch.path)
        head.headers.add(name: "Host", value: connection.url.authority)
        let began = NIODeadline.now()
        connection.exchange.perform(head, body: body, timeout: timeout) { result in
            guard case .success(let response) = result else { return completion(nil) }
            self.idle?.connection.exchange.fail("finished")
            let took = NIODeadline.now() - began
            self.idle = (connection, min(took, fastest ?? took))
            completion(response)
        }
    }

    /// Dials the URLs in order.
    private func connect(
        _ urls: ArraySlice<MemberURL>,
        _ deadline: NIODeadline,
        _ completion: @escaping (Connection?) -> Void
    ) {
        guard let url = urls.first, .now() < deadline else { return completion(nil) }
        let exchange = HTTPExchange(
            operation: "POST \(url)\(RenewalBatch.path)",
            bodyBytesMax: 1 << 20
        )
        let left = deadline - .now()
        HTTPDialer.connect(url, tls: self.tls, timeout: left, on: self.loop, handler: exchange)
            .assumeIsolated()
            .whenComplete { result in
                guard case .failure = result else { return completion((exchange, url)) }
                self.connect(urls.dropFirst(), deadline, completion)
            }
    }
}
