/// The facts about another tool's file that its operations do not hold.
///
/// The times of such a history are the positions of its records, which also name the operations.
package struct ImportedSource: Sendable {
    /// The noun for those positions.
    package var positionNoun = "index"
    /// False for a file of completions only, whose transactions all count as concurrent.
    package var hasRealTime = true
    /// The value of every register at the start; nil if they start empty.
    package var initial: Symbol?
    /// Whether `initial` is only a guess, because the file does not record it.
    package var isInitialAssumed = false
    /// A sentence about a difference in the file that the history does not keep.
    package var warning: String?
    /// The names of the fields that no model reads, although they divide the operations into groups.
    package var ignoredFields: [String] = []
    /// The version of its register that each successful operation read or created; nil without versions.
    package var versions: [OperationID: Int64]?
    /// The times of its records, if they contradict their order.
    package var contradictingTimes: RecordTimes?

    package init() {}
}

extension History {
    /// An empty history of another tool, with the data model of the workload of this name.
    package init(importing workload: String) {
        self.init()
        self.header = HeaderKey.fields([.workload: workload])
        self.imported = ImportedSource()
    }

    /// States the initial value of every register, in which `nil` stands for an empty one.
    package mutating func start(from text: String) {
        let bytes = Array(text.utf8)
        let initial = text == "nil" ? nil : self.symbols.intern(escaping: bytes, bytes.indices)
        self.imported?.initial = initial
        self.imported?.isInitialAssumed = false
    }

    /// Appends an operation of one step, whose process must not pass for one of the lab's own.
    @discardableResult
    mutating func invoke(_ step: ValueStep, process: Int64, at position: Int64) -> OperationID {
        self.invoke(
            process: min(Int32(clamping: process), Self.firstFinalReadProcess - 1),
            member: -1,
            label: 0,
            steps: [step],
            at: position
        )
    }

    /// The step of such an operation.
    func onlyStep(of id: OperationID) -> ValueStep {
        let steps = self.valueSteps(of: self.operations[id])
        return steps[steps.startIndex]
    }
}

extension ValueAnswer {
    /// The answer to a read of a register.
    init(read value: Symbol?) { self.init(values: [value.map { [$0] } ?? []]) }
}
