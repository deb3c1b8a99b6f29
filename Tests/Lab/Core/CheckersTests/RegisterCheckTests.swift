import Basics
import Checkers
import Histories
import Testing

@Suite struct RegisterCheckTests {
    /// A request on one register; the values are numbers.
    private struct Request {
        var verb: Verb
        var value: Int
        /// The result of a read, or the expected value of a compare-and-set.
        var found: Int?
        var matched = true
        var call: Int64
        /// Nil for an unknown outcome.
        var ret: Int64?
    }

    /// Requests to a real register, of which a share gets a wrong result.
    private static func requests(
        _ count: Int,
        overlap: Int,
        wrong: Double,
        verbs: [Verb],
        seed: UInt64
    ) -> [Request] {
        var random = SeededRandom(seed: seed)
        var content: Int?
        var known: [Int] = []
        let requests = (0..<count).map { number -> Request in
            let moment = Int64(overlap + 4 * number)
            var request = Request(
                verb: known.isEmpty ? .write : verbs[random.below(verbs.count)],
                value: number,
                found: content,
                call: moment - Int64(random.below(overlap)),
                ret: moment + Int64(random.below(overlap))
            )
            let recent = known.dropLast(random.below(2)).last
            let isWrong = random.chance(wrong)
            if request.verb == .read {
                if isWrong { request.found = recent }
                return request
            }
            if request.verb == .cas {
                request.found = recent ?? known.last
                request.matched = (request.found == content) != isWrong
            }
            if random.chance(0.25) { request.ret = nil }
            if request.matched, request.ret != nil || random.chance(0.3) { content = number }
            if request.matched, request.ret != nil { known.append(number) }
            return request
        }
        return requests.sorted { $0.call < $1.call }
    }

    private static func verdict(_ requests: [Request]) -> Verdict {
        var history = History()
        let key = history.symbols.intern("k")
        for (process, request) in requests.enumerated() {
            let found = request.found.map { history.symbols.intern("\($0)") }
            var step = ValueStep(request.verb, key: key)
            if request.verb != .read { step.value = history.symbols.intern("\(request.value)") }
            if request.verb == .cas { step.expected = found }
            let id = history.invoke(
                process: Int32(process),
                member: -1,
                label: 0,
                steps: [step],
                at: request.call
            )
            guard let ret = request.ret else { continue }
            let values = request.verb == .read ? [[found].compactMap(\.self)] : []
            history.complete(
                id,
                with: ValueAnswer(matched: request.matched, values: values),
                at: ret
            )
        }
        return RegisterCheck(of: history).verdict
    }

    /// Tries every order, and shares no code with the checker.
    private static func hasOrder(_ requests: [Request], from content: Int? = nil) -> Bool {
        guard let firstReturn = requests.compactMap(\.ret).min() else { return true }
        return requests.indices.contains { index in
            var rest = requests
            let next = rest.remove(at: index)
            let matches = next.matched || next.ret == nil
            guard next.call <= firstReturn,
                next.verb == .write || (next.found == content) == matches
            else { return false }
            return Self.hasOrder(rest, from: next.verb != .read && matches ? next.value : content)
        }
    }

    @Test(arguments: [[Verb.read, .write], [.read, .write, .cas, .cas]])
    func `verdicts agree with exhaustive search, and each witness proves its violation alone`(
        verbs: [Verb]
    ) {
        var violations = 0
        for seed in 0..<UInt64(1_000) {
            let requests = Self.requests(7, overlap: 7, wrong: 0.4, verbs: verbs, seed: seed)
            let verdict = Self.verdict(requests)
            #expect((verdict == .valid) == Self.hasOrder(requests), "seed \(seed)")
            guard case .invalid(let violation) = verdict else { continue }
            violations += 1
            var weakened = requests
            for index in weakened.indices where !violation.witness.contains(index) {
                weakened[index].ret = nil
            }
            #expect(
                !Self.hasOrder(weakened.filter { $0.verb != .read || $0.ret != nil }),
                "seed \(seed)"
            )
        }
        #expect((100...900).contains(violations))
    }

    @Test func `a register without compare-and-set is decided under any concurrency`() {
        #expect(
            Self.verdict(
                Self.requests(5_000, overlap: 400, wrong: 0, verbs: [.read, .write], seed: 1)
            ) == .valid
        )
    }

    @Test(arguments: 0..<UInt64(4))
    func `failed comparisons are explained among hundreds of unknown writes`(seed: UInt64) {
        #expect(
            Self.verdict(
                Self.requests(
                    1_000,
                    overlap: 7,
                    wrong: 0,
                    verbs: [.read, .write, .cas],
                    seed: seed
                )
            ) == .valid
        )
    }
}
