/// Whether a message is one that a member which keeps to the protocol may send.
///
/// Consensus counts on from the terms and indices that it is told: a number near the last one there is
/// would overflow, and entries that do not follow each other would leave gaps in the log.
extension Message {
    /// No cluster lives to see this term or index.
    package static let numberMax = UInt64(1) << 62

    package var fault: String? {
        guard self.from != 0 else { return "a message has no sender" }
        let snapshot = self.snapshot?.metadata
        let numbers =
            self.term | self.logTerm | self.index | self.commit | self.rejectHint
            | (snapshot?.index ?? 0) | (snapshot?.term ?? 0)
        guard numbers < Self.numberMax else {
            return "a message has a term or an index that is out of range"
        }
        // What is passed on to whoever leads is of no term; nobody speaks before the first one.
        guard self.term > 0 || self.type == .prop || self.type == .readIndex else {
            return "a message has no term"
        }
        switch self.type {
        case .app: return self.gap
        case .prop: return self.unknownEntry
        default: return nil
        }
    }

    /// Where the entries of an append do not follow what is before them, if anywhere.
    ///
    /// Only these are part of a log; others wait for a leader to number them.
    private var gap: String? {
        var (index, term) = (self.index, self.logTerm)
        for entry in self.entries {
            guard entry.index == index + 1, entry.term >= term, entry.term <= self.term else {
                return "entry \(entry.index) of term \(entry.term) cannot follow entry \(index)"
                    + " of term \(term)"
            }
            (index, term) = (entry.index, entry.term)
        }
        return nil
    }

    /// What of a proposal no member could apply, if anything.
    ///
    /// In the log it would stop each of them, at every start.
    private var unknownEntry: String? {
        let known: [EntryType] = [.normal, .confChange, .confChangeV2]
        let unknown = self.entries.first { !known.contains($0.type) }
        return unknown.map { "an entry is of the unknown type \($0.type.rawValue)" }
    }

    var isLocal: Bool {
        switch self.type {
        case .hup, .beat, .unreachable, .snapStatus, .checkQuorum, .storageAppend,
            .storageAppendResp, .storageApply, .storageApplyResp:
            true
        default: false
        }
    }
}
