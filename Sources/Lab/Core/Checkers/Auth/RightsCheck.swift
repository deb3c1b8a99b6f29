public import Histories

/// Checks that users were served exactly as far as their roles allowed.
///
/// - *nothing without a right*: a request that was answered had each right that it needs at some moment
///   between its call and its return;
/// - *no refusal of a right*: a request that was told "permission denied" lacked one at some moment.
///
/// A change of roles counts for the store wherever it is in doubt: from its call, and one of unknown
/// outcome for as long as its role may exist. Users begin without roles.
public enum RightsCheck {
    /// - Parameters:
    ///   - history: What was recorded.
    ///   - judgesSerializable: Whether reads that a member answers alone are held to the present too;
    ///     otherwise only to a right that their user has had at some time.
    /// - Returns: `judged` counts the requests for which the opposite answer would have been a violation,
    ///   `evidence` all that were answered or denied.
    public static func check(_ history: History, judgesSerializable: Bool = true) -> CheckOutcome {
        var report = CheckOutcome()
        do {
            try Self.check(history, judgesSerializable, into: &report)
        } catch {
            report.add(Undecided(sentence: error.sentence, operations: []))
        }
        return report
    }

    private static func check(
        _ history: History,
        _ judgesSerializable: Bool,
        into report: inout CheckOutcome
    ) throws(PermissionTimeline.Doubt) {
        var permissions = try PermissionTimeline(of: history)
        var (lacks, grants) = (0, 0)
        for (id, operation) in history.operations.enumerated() where operation.user != 0 {
            let isDenied = history.isDenied(operation)
            guard operation.outcome == .ok || isDenied,
                var verifier = try RequestVerifier(id, of: history, &permissions)
            else { continue }
            if operation.isSerializable, !judgesSerializable { verifier.start = .min }
            report.evidence += 1
            if let lack = verifier.lack {
                lacks += 1
                if !isDenied { report.add(verifier.violation(lacking: lack)) }
            } else if let grant = verifier.grant {
                grants += 1
                if isDenied { report.add(verifier.violation(granted: grant)) }
            }
            report.judged = lacks + grants
        }
        guard lacks == 0 || grants == 0 else { return }
        let what = grants == 0 ? "had permission" : "lacked permission"
        throw .init(sentence: "No request was served or denied while its user definitely \(what).")
    }
}

/// One request with the rights that it needs.
private struct RequestVerifier {
    typealias Need = PermissionTimeline.Need

    private let id: OperationID
    private let history: History
    private let operation: Operation
    private let user: String
    /// From when on the store may have looked at the rights.
    var start: Int64
    private var rights: [(need: Need, times: PermissionTimeline.Times)] = []

    /// Nil for a request whose needs cannot be told from itself.
    init?(
        _ id: OperationID,
        of history: History,
        _ permissions: inout PermissionTimeline
    ) throws(PermissionTimeline.Doubt) {
        (self.id, self.history, self.operation) = (id, history, history.operations[id])
        self.user = history.labels[Int(self.operation.user)]
        self.start = self.operation.call
        guard let needs = Self.needs(self.operation, of: history) else { return nil }
        for need in needs {
            let times = try permissions.times(of: self.user, need)
            guard !times.isEmpty else { return nil }
            self.rights += times.map { (need, $0) }
        }
    }

    /// The permissions needed for its comparisons and for both branches, whichever was taken.
    private static func needs(_ operation: Operation, of history: History) -> [Need]? {
        var needs = history.allCompares(of: operation).map { history.comparisons[$0] }.map {
            Need(key: $0.key, rangeEnd: $0.rangeEnd, writes: false)
        }
        func write(_ key: Symbol, _ end: Symbol?, _ wantsPrevious: Bool) {
            needs.append(Need(key: key, rangeEnd: end, writes: true))
            if wantsPrevious { needs.append(Need(key: key, rangeEnd: end, writes: false)) }
        }
        for step in history.steps[operation.success] + history.steps[operation.failure] {
            switch step {
            case .range(let range):
                needs.append(Need(key: range.key, rangeEnd: range.rangeEnd, writes: false))
            case .delete(let key, let end, let wantsPrevious): write(key, end, wantsPrevious)
            case .put(let key, _, let lease, let wantsPrevious):
                // It needs the other keys of its lease as well.
                guard lease == 0 else { return nil }
                write(key, nil, wantsPrevious)
            }
        }
        return needs.isEmpty ? nil : needs
    }

    /// A right that it surely never had, with the change that took it away if it had ever been there.
    var lack: (need: Need, revocation: OperationID?)? {
        for (need, times) in self.rights {
            let (before, next) = times.possible.around(self.start)
            if next?.start ?? .max > self.operation.ret { return (need, before?.closer) }
        }
        return nil
    }

    /// The change since which it surely had every right, if it had them all the time.
    var grant: OperationID? {
        var last: IntervalSet.Interval?
        for (_, times) in self.rights {
            guard let stretch = times.certain.around(self.start).next,
                stretch.start <= self.start, stretch.end >= self.operation.ret
            else { return nil }
            if stretch.start > last?.start ?? .min { last = stretch }
        }
        return last?.opener
    }

    func violation(lacking lack: (need: Need, revocation: OperationID?)) -> Violation {
        let wording = Wording(history: self.history)
        let keys = wording.keys(lack.need.key, lack.need.rangeEnd)
        let right = "permission to \(lack.need.writes ? "write" : "read") \(keys)"
        let cause =
            lack.revocation.map { "had lost \(right) through \(wording.operation($0))" }
            ?? "had never been granted \(right)"
        return Violation(
            .answeredWithoutRight,
            "\(wording.operation(self.id)) was served, but \(self.user) \(cause).",
            witness: [lack.revocation, self.id].compactMap(\.self),
            in: self.history
        )
    }

    func violation(granted grant: OperationID) -> Violation {
        let wording = Wording(history: self.history)
        return Violation(
            .refusedDespiteRight,
            "\(wording.operation(self.id)) was denied, but \(self.user) had all required permissions"
                + " since \(wording.operation(grant)).",
            witness: [grant, self.id],
            in: self.history
        )
    }
}
