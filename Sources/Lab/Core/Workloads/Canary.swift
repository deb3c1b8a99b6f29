public import Histories

/// The source of the requests with which the lab measures outages.
package protocol CanarySource: Sendable {
    mutating func write(symbols: inout SymbolTable) -> Canary.Request
    mutating func read(symbols: inout SymbolTable) -> Canary.Request
    mutating func completed(_ request: Canary.Request, result: WorkloadResult)
}

/// The canary on etcd's API: small writes and linearizable reads of its own keys.
///
/// Many can be open at once, and each open write has a key of its own. A write is guarded by the key's
/// revision, as kube-apiserver's are. After an unknown outcome the key is read before it is written again.
/// That read shows the checker whether the write happened, and the next write rules out that it still does.
public struct Canary: CanarySource, Sendable {
    /// A request, which is handed back with its result.
    public struct Request: Sendable {
        public let operation: WorkloadOperation
        public let process: Int32
        fileprivate let key: Int
        fileprivate let isWrite: Bool

        /// Each request is a process of its own, whose number comes from `count`.
        init(
            _ request: WorkloadOperation.Request,
            key: Int = 0,
            isWrite: Bool,
            counting count: inout Int32
        ) {
            self.operation = WorkloadOperation(isWrite ? "canary-write" : "canary-read", request)
            self.process = History.firstCanaryProcess + count
            self.key = key
            self.isWrite = isWrite
            count = (count + 1) % (.max - History.firstCanaryProcess)
        }
    }

    /// The most writes, and the most reads, that may be open at one member before the canary slows down.
    public static let openMax = 128
    /// With more unread keys than this, the oldest is written again.
    private static let unreadMax = 64

    /// The last known modification revision of each key; 0 if it does not exist.
    private var revisions: [Int64] = [0]
    /// The keys that can be written, the most recently used last.
    private var free = [0]
    /// The keys whose last write has an unknown outcome, the next to read first.
    private var unread: [Int] = []
    private var count: Int32 = 0

    public init() {}

    public mutating func write(symbols: inout SymbolTable) -> Request {
        if self.free.isEmpty, self.unread.count > Self.unreadMax {
            self.free.append(self.unread.removeFirst())
        } else if self.free.isEmpty {
            self.free.append(self.revisions.count)
            self.revisions.append(0)
        }
        let number = self.free.removeLast()
        let key = Self.key(number, &symbols)
        let value = symbols.intern("canary.\(self.count)")
        let transaction = Transaction(
            compares: [Comparison(key: key, target: .modRevision, number: self.revisions[number])],
            success: [.put(key: key, value: value, lease: 0, wantsPrevious: false)],
            failure: [.range(RangeStep(key: key))]
        )
        return self.request(transaction, key: number, isWrite: true)
    }

    public mutating func read(symbols: inout SymbolTable) -> Request {
        let number = self.unread.first ?? self.free.last ?? 0
        if !self.unread.isEmpty { self.unread.append(self.unread.removeFirst()) }
        let key = Self.key(number, &symbols)
        let transaction = Transaction(success: [.range(RangeStep(key: key))])
        return self.request(transaction, key: number, isWrite: false)
    }

    public mutating func completed(_ request: Request, result: WorkloadResult) {
        guard case .answered(let answer) = result else {
            guard request.isWrite else { return }
            if result == .unknown {
                self.unread.append(request.key)
            } else {
                self.free.append(request.key)
            }
            return
        }
        let found = answer.results.first?.keyValues.first?.modRevision ?? 0
        if request.isWrite {
            self.revisions[request.key] = answer.succeeded ? answer.revision : found
            self.free.append(request.key)
        } else if let index = self.unread.firstIndex(of: request.key) {
            self.revisions[request.key] = found
            self.free.append(self.unread.remove(at: index))
        }
    }

    /// The keys sort before `KeyRange.words`, and are valid names in the Kubernetes API.
    private static func key(_ number: Int, _ symbols: inout SymbolTable) -> Symbol {
        symbols.intern("0-canary/\(number)")
    }

    private mutating func request(_ transaction: Transaction, key: Int, isWrite: Bool) -> Request {
        Request(
            .transaction(transaction, isSerializable: false),
            key: key,
            isWrite: isWrite,
            counting: &self.count
        )
    }
}
