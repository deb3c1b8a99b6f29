import Checkers
import Histories
import Timelines
import Workloads

/// Registers with reads, writes and compare-and-set by value.
struct RegisterModel: ValueModel {
    let verbs = Verb.ofRegisters
    let writeVerb = Verb.write
    let readVerb = Verb.read
    let keepsEveryWrite = false
    let actions: [WorkloadOptions.Weight]? = PlainRegisterWorkload.weights

    func workload(_ options: WorkloadOptions, clients: Int, seed: UInt64) -> any Workload {
        PlainRegisterWorkload(options, clients: clients, seed: seed)
    }

    func check(
        _ analysis: RunAnalysis,
        against _: Expectations,
        effort _: RunEvaluation.Effort
    ) -> DataCheck {
        let history = analysis.history
        let registers = RegisterCheck(of: history)
        var check = DataCheck(results: CheckerResults(order: registers.verdict, of: history))
        check.results.furtherViolations = registers.furtherViolations
        if history.imported != nil { check.importedSummary = ImportedSummary(registers) }
        return check
    }
}
