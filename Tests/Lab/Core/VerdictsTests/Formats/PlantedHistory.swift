import Basics
import Histories

/// Random concurrent requests to a correct store, with one defect in their middle, and final reads.
struct PlantedHistory {
    enum Model: String, CaseIterable {
        case register, set, append

        var defects: [Defect] {
            let common: [Defect] = [
                .staleRead, .lostWrite, .failedWriteApplied, .inventedValue, .repeatedWrite,
            ]
            return switch self {
            case .register: common + [.wrongMatch, .wrongMismatch]
            case .set: common
            case .append: common + [.readSkew, .writeSkew]
            }
        }
    }

    enum Defect {
        case staleRead, lostWrite, failedWriteApplied, inventedValue, repeatedWrite
        case wrongMatch, wrongMismatch, readSkew, writeSkew
    }

    /// A write if it has a value, and otherwise a read.
    struct Step {
        var key = 0
        var value: Int?
        var expected: Int?
        var result: [Int] = []
    }

    struct Request {
        var steps: [Step]
        var outcome = Outcome.ok
        var matched = true
        var isFinal = false
    }

    let model: Model
    let defect: Defect?
    private(set) var requests: [Request] = []
    /// The calls and returns of the requests, in order of time.
    private(set) var events: [(request: Int, isCall: Bool)] = []

    private var random: SeededRandom
    /// The values that were written to each key.
    ///
    /// A register shows only the last.
    private var store: [[Int]]
    private var lastValue = 100
    private let hasSwaps: Bool
    private let repeatsValues: Bool

    init(_ model: Model, defect: Defect?, seed: UInt64) {
        self.model = model
        self.defect = defect
        self.random = SeededRandom(seed: seed)
        self.store = model == .append ? [[], []] : [[]]
        self.hasSwaps = model == .register && seed % 2 == 0
        self.repeatsValues = model == .register && seed % 4 < 2
        self.addLoad()
        self.perform([Step(value: 10)])
        if let defect { self.plant(defect) }
        self.perform([Step()])
        self.addLoad()
        self.perform(self.store.indices.map { Step(key: $0) })
        self.requests[self.requests.count - 1].isFinal = true
    }

    /// The value 10 has just been written.
    ///
    /// The load uses no value from 10 to 100.
    private mutating func plant(_ defect: Defect) {
        let before = self.store
        switch defect {
        case .staleRead:
            self.perform([Step(value: 11)])
            self.perform([Step()], seeing: before)
        case .lostWrite:
            self.perform([Step(value: 11)])
            self.store = before
        case .failedWriteApplied:
            self.perform([Step(value: 11)])
            self.requests[self.requests.count - 1].outcome = .fail
        case .inventedValue: self.store[0].append(11)
        case .repeatedWrite:
            self.perform([Step(value: 11)])
            self.store[0].append(10)
        case .wrongMatch:
            self.perform([Step(value: 11)])
            self.perform([Step(value: 12, expected: 10)], seeing: before)
        case .wrongMismatch: self.perform([Step(value: 11, expected: 10)], seeing: [[]])
        case .readSkew:
            self.perform([Step(value: 11), Step(key: 1, value: 12)])
            self.perform([Step(), Step(key: 1)], seeing: [before[0], self.store[1]])
        case .writeSkew:
            self.perform([Step(key: 1), Step(value: 11)])
            self.perform([Step(), Step(key: 1, value: 12)], seeing: before)
        }
    }

    private mutating func addLoad() {
        var open: [Int] = []
        for _ in 0..<20 {
            let count = self.model == .append ? 1 + self.random.below(3) : 1
            var request = Request(steps: (0..<count).map { _ in self.drawStep() })
            if self.random.chance(0.3) { request.outcome = self.random.chance(0.7) ? .info : .fail }
            open.append(self.call(request))
            if self.random.chance(0.5) { self.finishOne(of: &open) }
            if open.count > 3 { self.finishOne(of: &open) }
        }
        while !open.isEmpty { self.finishOne(of: &open) }
    }

    private mutating func drawStep() -> Step {
        var step = Step(key: self.random.below(self.store.count))
        if self.random.chance(0.4) { return step }
        self.lastValue += 1
        step.value = self.repeatsValues ? self.random.below(3) : self.lastValue
        if self.hasSwaps, self.random.chance(0.5) { step.expected = self.store[0].last }
        return step
    }

    private mutating func call(_ request: Request) -> Int {
        self.events.append((self.requests.count, true))
        self.requests.append(request)
        return self.requests.count - 1
    }

    private mutating func finishOne(of open: inout [Int]) {
        let number = open.remove(at: self.random.below(open.count))
        let outcome = self.requests[number].outcome
        if outcome == .ok || (outcome == .info && self.random.chance(0.5)) { self.apply(number) }
        self.events.append((number, false))
    }

    private mutating func perform(_ steps: [Step], seeing snapshot: [[Int]]? = nil) {
        let number = self.call(Request(steps: steps))
        self.apply(number, seeing: snapshot)
        self.events.append((number, false))
    }

    private mutating func apply(_ number: Int, seeing snapshot: [[Int]]? = nil) {
        for (index, step) in self.requests[number].steps.enumerated() {
            let values = (snapshot ?? self.store)[step.key]
            if let expected = step.expected, expected != values.last {
                self.requests[number].matched = false
            } else if let value = step.value {
                self.store[step.key].append(value)
            } else {
                self.requests[number].steps[index].result =
                    self.model == .register ? values.suffix(1) : values
            }
        }
    }
}
