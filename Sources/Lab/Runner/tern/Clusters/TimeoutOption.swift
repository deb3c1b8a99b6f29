import ArgumentParser
import Faults

/// The option of the commands that wait for members to serve.
struct TimeoutOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Time to wait for the members, such as 90s or 2m. A number alone means seconds.",
            valueName: "time"
        )
    )
    var timeout = "60s"

    func validate() throws {
        guard try self.limit() >= .seconds(1) else {
            throw ValidationError("--timeout must be at least 1 second")
        }
    }

    func limit() throws -> Duration {
        if let seconds = Int(self.timeout) { return .seconds(seconds) }
        do {
            return .nanoseconds(try SpanText.parse(self.timeout))
        } catch {
            throw ValidationError("--timeout: \(error)")
        }
    }
}
