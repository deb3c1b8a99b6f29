import Basics

package struct LaunchError: ExitCoded, Hashable {
    /// One sentence: what, and what to do.
    package let description: String
    /// 64 when the request was wrong, 3 when the lab failed.
    package let exitCode: Int32

    package static func unknownMember(_ name: String, known: [String]) -> LaunchError {
        LaunchError(
            description: Suggestion.unknownMemberMessage(name, among: known),
            exitCode: 64
        )
    }

    package static func notRunning(
        _ name: String,
        _ wanted: String,
        _ state: MemberState
    )
        -> LaunchError
    {
        LaunchError(
            description: "\(name) cannot be \(wanted): it is \(state.rawValue)",
            exitCode: 64
        )
    }

    package static func timedOut(_ name: String, _ wanted: String) -> LaunchError {
        LaunchError(description: "\(name) was not \(wanted) in time", exitCode: 3)
    }
}
