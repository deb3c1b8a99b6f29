extension TxnRequest {
    /// Whether no branch can change anything, nested transactions included.
    public var onlyReads: Bool {
        (self.success + self.failure).allSatisfy { operation in
            switch operation.request {
            case .requestRange?: true
            case .requestTxn(let nested)?: nested.onlyReads
            case .requestPut?, .requestDeleteRange?, nil: false
            }
        }
    }

    /// This transaction with all of its ranges served from the member's own state.
    package var withSerializableRanges: TxnRequest {
        var copy = self
        copy.success = self.success.map(\.withSerializableRanges)
        copy.failure = self.failure.map(\.withSerializableRanges)
        return copy
    }
}

extension RequestOp {
    fileprivate var withSerializableRanges: RequestOp {
        switch self.request {
        case .requestRange(var range)?:
            range.serializable = true
            return RequestOp(request: .requestRange(range))
        case .requestTxn(let nested)?:
            return RequestOp(request: .requestTxn(nested.withSerializableRanges))
        case .requestPut?, .requestDeleteRange?, nil: return self
        }
    }
}
