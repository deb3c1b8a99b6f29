import Histories
import Testing
import Workloads

@Suite struct CanaryTests {
    private var canary = Canary()
    private var symbols = SymbolTable()

    private func transaction(of request: Canary.Request) throws -> Transaction {
        var found: Transaction?
        if case .transaction(let transaction, false) = request.operation.request {
            found = transaction
        }
        return try #require(found)
    }

    private mutating func write() throws -> (request: Canary.Request, guard: Histories.Comparison) {
        let request = self.canary.write(symbols: &self.symbols)
        return (request, try self.transaction(of: request).compares[0])
    }

    @Test mutating func `open writes have different keys, and an answered key is used again`()
        throws
    {
        let (first, second) = (try self.write(), try self.write())
        #expect(
            first.guard.key != second.guard.key && first.request.process != second.request.process
        )
        let answer = TransactionAnswer(revision: 7, term: 2, results: [.init()])
        self.canary.completed(first.request, result: .answered(answer))
        let third = try self.write()
        #expect(third.guard.key == first.guard.key && third.guard.number == 7)
    }

    @Test mutating func `a key is read after an unknown outcome, before it is written again`()
        throws
    {
        let lost = try self.write()
        self.canary.completed(lost.request, result: .unknown)
        #expect(try self.write().guard.key != lost.guard.key)
        let read = self.canary.read(symbols: &self.symbols)
        #expect(try self.transaction(of: read).success == [.range(RangeStep(key: lost.guard.key))])
        let found = KeyValue(
            key: lost.guard.key,
            value: lost.guard.key,
            createRevision: 9,
            modRevision: 9,
            version: 1
        )
        let answer = TransactionAnswer(
            revision: 12,
            term: 2,
            results: [.init(keyValues: [found], count: 1)]
        )
        self.canary.completed(read, result: .answered(answer))
        let next = try self.write()
        #expect(next.guard.key == lost.guard.key && next.guard.number == 9)
    }

    @Test mutating func `a long outage needs a bounded number of keys`() throws {
        var keys: Set<Symbol> = []
        for _ in 0..<1_000 {
            let write = try self.write()
            keys.insert(write.guard.key)
            self.canary.completed(write.request, result: .unknown)
        }
        #expect(keys.count < 100)
    }
}
