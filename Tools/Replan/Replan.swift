import FoundationEssentials
import Planning

/// Gives the observations of a cluster's `steps.jsonl` on standard input to the planner again.
///
/// It prints the planner's step for each line, and fails if that is not the step that was performed.
@main struct Replan {
    struct Mismatch: Error {
        let logged: LoggedStep
        let decision: Decision
    }

    static func main() throws {
        while let line = readLine() {
            let logged = try JSONDecoder().decode(LoggedStep.self, from: Data(line.utf8))
            let decision = Planner.next(
                towards: logged.goal,
                in: logged.observation,
                after: logged.earlierSteps
            ).withoutWaiting
            guard case .perform(let step) = decision, step == logged.step else {
                throw Mismatch(logged: logged, decision: decision)
            }
            print(Self.words(of: step).joined(separator: " "))
        }
    }

    private static func words(of step: PlannedStep) -> [String] {
        switch step {
        case .start(let names, _): ["start"] + names
        case .stop(let names): ["stop"] + names
        case .restart(let restart): ["restart", restart.member]
        case .changeMembers(.add(let name, _)): ["add", name]
        case .changeMembers(.promote(let name)): ["promote", name]
        case .changeMembers(.remove(let name)): ["remove", name]
        case .changeMembers(.replace(let name)): ["replace", name]
        case .restore: ["restore"]
        }
    }
}
