package import Checkers
package import Histories
package import Timelines
package import Workloads

/// The kind of data under test: its operations, its canary, its final reads, its checker and its words.
package protocol DataModel: Sendable {
    /// Whether responses have revisions, by which a history can be checked while it grows.
    var hasRevisions: Bool { get }
    /// Whether its operations are transactions of `ValueStep`s.
    var hasTransactions: Bool { get }
    /// Whether the final reads show lost writes.
    var countsLostWrites: Bool { get }
    /// The noun for one write, such as "put".
    var writeNoun: String { get }
    /// The actions of its workload with their default weights; nil for those of the workload's kind.
    var actions: [WorkloadOptions.Weight]? { get }

    func workload(_ options: WorkloadOptions, clients: Int, seed: UInt64) -> any Workload
    func canary() -> any CanarySource
    /// The simplest write and read, with which the lab tests whether the cluster serves.
    func write(_ value: Symbol, to key: Symbol) -> WorkloadOperation.Request
    func read(_ key: Symbol) -> WorkloadOperation.Request
    /// The reads that together return all data of these keys.
    func finalReads(of keys: [Symbol], symbols: inout SymbolTable) -> [WorkloadOperation.Request]
    /// The keys whose final reads should be repeated, because a replica may only be behind.
    func unsettledKeys(in history: History) -> [Symbol]

    func check(
        _ analysis: RunAnalysis,
        against expectations: Expectations,
        effort: RunEvaluation.Effort
    ) -> DataCheck
}

extension DataModel {
    package var actions: [WorkloadOptions.Weight]? { nil }

    package func workload(_ options: WorkloadOptions, clients: Int, seed: UInt64) -> any Workload {
        options.workload(clients: clients, seed: seed)
    }
}

/// The result of a data model's checker.
package struct DataCheck: Sendable {
    package var results: CheckerResults
    /// The check under which reports show `results.order`.
    var name: CheckName
    let expected: ExpectationResult.Limit
    /// Nil for a plain yes or no.
    let observed: ExpectationResult.Observation?
    /// The cost of each restore, in order of time.
    let restores: [RestoreOutcome]
    /// Sentences on anomalies that the expectations allow.
    var remarks: [String] = []
    /// Nil unless the history is another tool's.
    var importedSummary: ImportedSummary?
    /// The results of the user's checker, which replace that of `results.order`; nil without one.
    var properties: [ExpectationResult]?

    /// The checks whose violations are those of `results`.
    var checkNames: [CheckName] { [.lostAcks, self.name] + (self.properties ?? []).map(\.name) }

    package init(
        results: CheckerResults,
        name: CheckName = .linearizable,
        expected: ExpectationResult.Limit = .yes,
        observed: ExpectationResult.Observation? = nil,
        restores: [RestoreOutcome] = []
    ) {
        self.results = results
        self.name = name
        self.expected = expected
        self.observed = observed
        self.restores = restores
    }
}

extension WorkloadOptions.Kind {
    /// Whether it runs on etcd's API and records the revisions of the responses.
    package var hasRevisions: Bool { self.model(hasEtcdAPI: true)?.hasRevisions ?? false }

    /// The data model of this workload on etcd's API or on a client program; nil if it cannot run there.
    package func model(hasEtcdAPI: Bool) -> (any DataModel)? {
        switch (self, hasEtcdAPI) {
        case (.register, false): RegisterModel()
        case (.set, false): SetModel()
        case (.own, false): OwnModel()
        case (.append, _): AppendModel()
        case (.set, true), (.own, true), (_, false): nil
        case (_, true): EtcdModel()
        }
    }
}

extension History {
    /// The built-in data model of its operations, or of its workload while it has none.
    package var model: any DataModel {
        guard !self.hasOwnWorkload else { return OwnModel() }
        let hasRevisions = self.subject.hasRevisions
        if let verb = self.firstVerb {
            let models: [any ValueModel] = [RegisterModel(), SetModel(), AppendModel(), OwnModel()]
            if let model = models.first(where: { $0.verbs.contains(verb) }) { return model }
        }
        let kind = self[.workload].flatMap(WorkloadOptions.Kind.init)
        if let model = kind?.model(hasEtcdAPI: hasRevisions) { return model }
        // Mixed workloads and histories of other origin name no kind.
        return hasRevisions ? EtcdModel() : RegisterModel()
    }
}
