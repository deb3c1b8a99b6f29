import ArgumentParser
import RunSets

struct JobsOption: ParsableArguments {
    @Option(
        name: [.customShort("j"), .customLong("jobs")],
        help: ArgumentHelp(
            "Runs at the same time. By default, as many as the processors have room for, or one if runs could disturb each other.",
            valueName: "count"
        )
    )
    var count: Int?

    func validate() throws {
        guard let count = self.count, !(1...JobCount.limitMax).contains(count) else { return }
        throw ValidationError("--jobs must be from 1 to \(JobCount.limitMax), not \(count)")
    }
}
