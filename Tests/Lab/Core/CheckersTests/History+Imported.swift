import Checkers
import Histories
import Verdicts

extension History {
    /// The verdict of `tern check --format jepsen` with these options.
    func importedVerdict(
        level: IsolationLevel? = nil,
        isLinearizable: Bool = false
    ) throws -> ImportedVerdict {
        var history = self
        history.imported = self.imported ?? ImportedSource()
        var expectations = Expectations(forImported: history)
        if let level { expectations.isolation = level }
        if isLinearizable { expectations.linearizable = true }
        return ImportedEvaluation(of: history, against: expectations).verdict
    }
}
