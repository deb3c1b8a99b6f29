package import Checkers
package import Histories

/// Decides an isolation level by executing the transactions in every order of commits.
///
/// It knows no dependency graph: each level is a rule about the states that a transaction may read.
struct ExhaustiveIsolation {
    private typealias State = [Int: [Int]]

    let level: IsolationLevel

    func allows(_ transactions: [ListTransaction]) -> Bool {
        self.canCommit(transactions.filter { $0.outcome != .fail }, after: [[:]])
    }

    private func canCommit(_ open: [ListTransaction], after states: [State]) -> Bool {
        // A transaction of unknown outcome need not commit.
        guard open.contains(where: { $0.outcome == .ok }) else { return true }
        return open.indices.contains { index in
            var others = open
            let next = others.remove(at: index)
            let overtakes = others.contains {
                $0.outcome == .ok && $0.time.upperBound < next.time.lowerBound
            }
            if self.level == .strict, overtakes { return false }
            guard next.outcome == .info || self.explains(next, states) else { return false }
            var state = states[states.count - 1]
            for case .append(let element, let key) in next.steps {
                state[key, default: []].append(element)
            }
            return self.canCommit(others, after: states + [state])
        }
    }

    private func explains(_ transaction: ListTransaction, _ states: [State]) -> Bool {
        let latest = states[states.count - 1]
        switch self.level {
        case .readCommitted: return self.reads(of: transaction, comeFrom: states, latest: latest)
        case .serializable, .strict:
            return self.reads(of: transaction, comeFrom: [latest], latest: latest)
        case .snapshot:
            return states.contains { snapshot in
                // The first committer wins.
                for case .append(_, let key) in transaction.steps where snapshot[key] != latest[key]
                { return false }
                return self.reads(of: transaction, comeFrom: [snapshot], latest: latest)
            }
        }
    }

    /// An append extends the latest list, and the transaction sees that result from then on.
    private func reads(
        of transaction: ListTransaction,
        comeFrom visible: [State],
        latest: State
    ) -> Bool {
        var written: State = [:]
        for step in transaction.steps {
            switch step {
            case .append(let element, let key):
                written[key, default: latest[key] ?? []].append(element)
            case .read(let key, let list):
                let possible = visible.map { written[key] ?? $0[key] ?? [] }
                if !possible.contains(list) { return false }
            }
        }
        return true
    }
}

/// The comparison of `IsolationCheck` with exhaustive search on random histories.
package struct IsolationAgreement {
    package private(set) var disagreements: [UInt64] = []
    /// The number of histories by their strongest level, and by their anomalies.
    package private(set) var levels: [IsolationLevel?: Int] = [:]
    package private(set) var anomalies: [IsolationAnomaly: Int] = [:]

    /// Without final reads, the checker may leave snapshot isolation undecided.
    package init(seeds: Range<UInt64>, hasFinalReads: Bool) {
        for seed in seeds {
            let transactions = RandomTransactions.drawn(seed: seed, hasFinalRead: hasFinalReads)
            let check = IsolationCheck(of: History(transactions))
            let agrees = IsolationLevel.allCases.allSatisfy { level in
                let holds = check.violations(of: level).isEmpty
                let isUndecided = check.doubt == nil && !check.outcome(at: level).undecided.isEmpty
                if isUndecided { return !hasFinalReads }
                return holds == ExhaustiveIsolation(level: level).allows(transactions)
            }
            if !agrees { self.disagreements.append(seed) }
            self.levels[check.strongestLevel, default: 0] += 1
            for anomaly in check.anomalies { self.anomalies[anomaly, default: 0] += 1 }
        }
    }
}
