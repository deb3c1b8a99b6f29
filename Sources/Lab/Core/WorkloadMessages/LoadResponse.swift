public import EtcdAPI
public import Histories

public enum LoadResponse: Sendable {
    case range(RangeResponse)
    case put(PutResponse)
    case deleteRange(DeleteRangeResponse)
    case txn(TxnResponse)
    case compact(CompactionResponse)

    /// The answer in the history's words, or nil when it lacks the header that places it.
    public func answer(symbols: inout SymbolTable) -> TransactionAnswer? {
        guard let header = self.header else { return nil }
        var nested: [Bool] = []
        let results = self.results(&symbols, &nested)
        return TransactionAnswer(
            revision: header.revision,
            term: Int64(clamping: header.raftTerm),
            succeeded: self.succeeded,
            results: results,
            nested: nested
        )
    }

    private var header: ResponseHeader? {
        switch self {
        case .range(let response): response.header
        case .put(let response): response.header
        case .deleteRange(let response): response.header
        case .txn(let response): response.header
        case .compact(let response): response.header
        }
    }

    private var succeeded: Bool {
        if case .txn(let response) = self { response.succeeded } else { true }
    }

    private func results(
        _ symbols: inout SymbolTable,
        _ nested: inout [Bool]
    ) -> [TransactionAnswer.Result] {
        switch self {
        case .range(let response): [symbols.result(response)]
        case .put(let response): [symbols.result(response)]
        case .deleteRange(let response): [symbols.result(response)]
        case .txn(let response): symbols.results(response, &nested)
        case .compact: []
        }
    }
}

/// Turns the bytes of answers into a history's symbols.
///
/// On the table itself: a value that held it would copy a run's every key and value per answer.
extension SymbolTable {
    /// The results of all steps that ran; the outcomes of nested transactions are added to `nested`.
    fileprivate mutating func results(
        _ response: TxnResponse,
        _ nested: inout [Bool]
    ) -> [TransactionAnswer.Result] {
        var results: [TransactionAnswer.Result] = []
        for step in response.responses {
            switch step.response {
            case .responseRange(let response)?: results.append(self.result(response))
            case .responsePut(let response)?: results.append(self.result(response))
            case .responseDeleteRange(let response)?: results.append(self.result(response))
            case .responseTxn(let response)?:
                nested.append(response.succeeded)
                results += self.results(response, &nested)
            case nil: results.append(TransactionAnswer.Result())
            }
        }
        return results
    }

    fileprivate mutating func result(_ response: RangeResponse) -> TransactionAnswer.Result {
        TransactionAnswer.Result(
            keyValues: response.kvs.map { self.keyValue($0) },
            count: response.count,
            more: response.more
        )
    }

    fileprivate mutating func result(_ response: PutResponse) -> TransactionAnswer.Result {
        TransactionAnswer.Result(keyValues: response.prevKV.map { [self.keyValue($0)] } ?? [])
    }

    fileprivate mutating func result(_ response: DeleteRangeResponse) -> TransactionAnswer.Result {
        TransactionAnswer.Result(
            keyValues: response.prevKVs.map { self.keyValue($0) },
            count: response.deleted
        )
    }

    public mutating func keyValue(_ keyValue: EtcdAPI.KeyValue) -> Histories.KeyValue {
        Histories.KeyValue(
            key: self.intern(keyValue.key),
            value: self.intern(keyValue.value),
            createRevision: keyValue.createRevision,
            modRevision: keyValue.modRevision,
            version: keyValue.version,
            lease: keyValue.lease
        )
    }
}
