import Histories

extension StringProtocol {
    /// A line of a log that cannot steer a terminal; it keeps its tabs, which indent stack traces.
    package var escapedLogLine: String {
        self.split(separator: "\t", omittingEmptySubsequences: false).map(\.escapingControls)
            .joined(separator: "\t")
    }
}
