import CheckerSupport
import Checkers
import Histories
import Testing

@Suite struct IsolationTests {
    private typealias Steps = [ListTransaction.Step]

    /// Transactions that all overlap in time.
    private static func concurrent(_ transactions: Steps...) -> [ListTransaction] {
        transactions.map { ListTransaction($0) }
    }

    /// Transactions of which each ends before the next begins.
    private static func sequential(_ transactions: Steps...) -> [ListTransaction] {
        transactions.enumerated().map { index, steps in
            let call = 10 * index
            return ListTransaction(steps, time: call...call + 1)
        }
    }

    private static func example(of anomaly: IsolationAnomaly) -> [ListTransaction] {
        let x1 = ListTransaction.Step.append(1, to: 0)
        let x2 = ListTransaction.Step.append(2, to: 0)
        let y1 = ListTransaction.Step.append(1, to: 1)
        let y2 = ListTransaction.Step.append(2, to: 1)
        func x(_ list: Int...) -> ListTransaction.Step { .read(0, as: list) }
        func y(_ list: Int...) -> ListTransaction.Step { .read(1, as: list) }
        return switch anomaly {
        case .neverWritten: Self.concurrent([y1], [x(1)])
        case .abortedRead: [ListTransaction([x1], .fail)] + Self.concurrent([x2], [x(1, 2)])
        case .intermediateRead: Self.concurrent([x1, x2], [x(1)])
        case .duplicate: Self.concurrent([x1], [x(1, 1)])
        case .incompatibleOrder: Self.concurrent([x1], [x2], [x(1, 2)], [x(2)])
        case .missedOwnAppend: Self.concurrent([x1, x()])
        case .futureRead: Self.concurrent([x(1), x1])
        case .reorderedAppends: Self.concurrent([x1, x2], [x(2, 1)])
        case .writeCycle: Self.concurrent([x1, y1], [x2, y2], [x(1, 2), y(2, 1)])
        case .circularFlow: Self.concurrent([x1, y(1)], [y1, x(1)])
        case .partialCommit: preconditionFailure("it needs the final reads of a run")
        case .lostUpdate: Self.concurrent([x(), x1], [x(), x2])
        case .nonRepeatableRead: Self.concurrent([x(), x(1)], [x1])
        case .readSkew: Self.concurrent([x1, y1], [x(), y(1)])
        case .longFork: Self.concurrent([x1], [y1], [x(1), y()], [x(), y(1)])
        case .writeSkew: Self.concurrent([x(), y1], [y(), x1])
        case .writeCycleInRealTime: Self.sequential([x1], [x2], [x(2, 1)])
        case .circularFlowInRealTime: Self.sequential([x(1)], [x1])
        case .staleRead: Self.sequential([x1], [y1], [x()])
        case .longForkInRealTime: Self.sequential([x1], [y()]) + Self.concurrent([y1], [y(1), x()])
        case .writeSkewInRealTime: Self.sequential([x1], [y()]) + Self.concurrent([y1, x()])
        }
    }

    @Test(arguments: IsolationAnomaly.allCases.filter { $0 != .partialCommit })
    func `each anomaly is found under its name, and alone`(anomaly: IsolationAnomaly) {
        let transactions = Self.example(of: anomaly)
        #expect(IsolationCheck(of: History(transactions)).anomalies == [anomaly])
        #expect(IsolationCheck(of: History(transactions.reversed())).anomalies == [anomaly])
    }

    @Test(arguments: [true, false])
    func `all four verdicts agree with exhaustive search`(hasFinalReads: Bool) {
        let agreement = IsolationAgreement(seeds: 0..<1_000, hasFinalReads: hasFinalReads)
        #expect(agreement.disagreements == [])
        #expect(agreement.levels.count == 5)
    }

    @Test func `each edge of a cycle is a sentence`() throws {
        let transactions = Self.concurrent(
            [.read(2, as: []), .append(7, to: 2)],
            [.append(1, to: 2)],
            [.read(2, as: [1, 7])]
        )
        let violation = try #require(
            IsolationCheck(of: History(transactions)).violations(of: .snapshot).first
        )
        #expect(violation.name == "lost-update" && violation.witness == [0, 1])
        #expect(
            violation.cycle.map(\.sentence) == [
                #"T1 read key "k2" as empty, so it came before T2, which appended "1" to it."#,
                #"T2 appended "1" to key "k2", so it came before T1, which appended "7" behind it (operation 2 read ["1", "7"])."#,
            ]
        )
    }

    @Test func `a transaction of unknown outcome may commit late, but only as a whole`() {
        let unknown = ListTransaction(
            [.append(1, to: 0), .append(1, to: 1)],
            .info,
            time: -9 ... -8
        )
        let late = Self.sequential([.read(0, as: [])], [.read(0, as: [1])])
        #expect(IsolationCheck(of: History([unknown] + late)).strongestLevel == .strict)
        let half = Self.concurrent([.read(0, as: [1]), .read(1, as: [])])
        #expect(IsolationCheck(of: History([unknown] + half)).anomalies == [.readSkew])
    }

    @Test func `repeated elements and a history without reads are undecided`() {
        let repeated = Self.concurrent(
            [.append(1, to: 0)],
            [.append(1, to: 0)],
            [.read(0, as: [1, 1])]
        )
        for transactions in [repeated, Self.concurrent([.append(1, to: 0)])] {
            let check = IsolationCheck(of: History(transactions))
            #expect(check.doubt != nil && check.anomalies.isEmpty)
        }
    }

    @Test func `an append that no read returned is missing, and not reordered or stale`() throws {
        let later = Self.sequential([.append(1, to: 0)], [.append(2, to: 0)], [.read(0, as: [2])])
        let own = Self.sequential([.append(1, to: 0)], [.append(2, to: 0), .read(0, as: [2])])
        for history in [History(later), History(own)] {
            let violations = IsolationCheck(of: history).violations(of: .strict)
            #expect(violations.map { $0.sentence.hasPrefix("Missing append") } == [true])
            #expect(
                try history.importedVerdict(level: .serializable).text.contains(
                    "All later reads miss 1 of"
                )
            )
        }
        let stale = History(
            Self.sequential([.append(1, to: 0)], [.read(0, as: [])], [.read(0, as: [1])])
        )
        let text = try stale.importedVerdict(level: .strict).text
        #expect(text.contains("Stale read") && !text.contains("All later reads"))
    }

    @Test(arguments: [
        ([98], "G1a"), ([99], "never-written"), ([51, 51], "duplicate-element"),
        ([52, 51], "reordered-appends"),
    ])
    func `a witness shows its elements in a long list`(elements: [Int], name: String) throws {
        let list = Array(0..<10) + elements + Array(10..<30)
        var transactions = (0..<30).map { ListTransaction([.append($0, to: 0)]) }
        transactions.append(ListTransaction([.append(98, to: 0)], .fail))
        transactions += Self.concurrent(
            [.append(51, to: 0), .append(52, to: 0)],
            [.read(0, as: list)]
        )
        let violation = try #require(
            IsolationCheck(of: History(transactions)).violations(of: .strict).first
        )
        let window = ([9] + elements + [10]).map { "\"\($0)\"" }.joined(separator: ", ")
        #expect(violation.name == name && violation.detail.contains("[…, \(window), …, "))
    }

    @Test(arguments: [(2, 3, 0), (2, 2, 2)])
    func `snapshot isolation holds only with an order of the unread appends`(
        one: Int,
        other: Int,
        exitCode: Int
    ) throws {
        let transactions = Self.concurrent(
            [.read(0, as: []), .append(1, to: 1), .append(1, to: one)],
            [.read(1, as: []), .append(1, to: 0), .append(2, to: other)],
            [.append(3, to: one)]
        )
        let verdict = try History(transactions).importedVerdict(level: .snapshot)
        #expect(Int(verdict.outcome.verdict.exitCode) == exitCode)
        #expect(verdict.json.contains("strongest_level") == (exitCode == 0))
    }

    @Test func `a cycle in which no transaction saw an append is no long fork`() {
        let transactions = Self.concurrent(
            [.read(0, as: []), .append(2, to: 3)],
            [.append(1, to: 0), .append(1, to: 1)],
            [.read(2, as: []), .append(2, to: 1)],
            [.append(1, to: 2), .append(1, to: 3)],
            [.read(1, as: [1, 2]), .read(3, as: [1, 2])]
        )
        let violations = IsolationCheck(of: History(transactions)).violations(of: .snapshot)
        #expect(
            violations.map { $0.sentence.hasPrefix("Dependency cycle (G-nonadjacent)") } == [true]
        )
    }

    @Test func `the term of a transaction's response is stored`() throws {
        var history = History()
        let step = ValueStep(.readList, key: history.symbols.intern("k"))
        let id = history.invoke(process: 0, member: -1, label: 0, steps: [step], at: 1)
        var answer = ValueAnswer(values: [[]])
        answer.term = 7
        history.complete(id, with: answer, at: 2)
        var writer = HistoryWriter()
        writer.write(history)
        #expect(try HistoryReader.read(writer.buffer).operations.map(\.term) == [7])
    }

    @Test func `a dense graph is decided, with a short witness`() {
        let writers = (0..<1_000).map { ListTransaction([.append($0, to: 0)], time: 0...1) }
        let readers = Array(
            repeating: ListTransaction([.read(0, as: [])], time: 2...3),
            count: 1_000
        )
        let check = IsolationCheck(of: History(writers + readers))
        #expect(check.strongestLevel == .serializable)
        #expect(check.violations(of: .strict).map(\.witness.count) == [2])
    }
}
