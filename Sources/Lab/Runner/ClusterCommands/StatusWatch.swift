import Launchers
import Platform
package import Supervision
import TerminalText

/// `tern status --watch`: follows a cluster until it is down or the task is cancelled.
package struct StatusWatch: Sendable {
    private actor LatestUnits {
        private var units: UnitStatus

        init(_ units: UnitStatus) { self.units = units }

        func replace(with units: UnitStatus) { self.units = units }
        func added(to status: ClusterStatus) -> ClusterStatus { self.units.added(to: status) }
    }

    private static let eventsMax = 12

    private let directory: ClusterDirectory

    package init(_ directory: ClusterDirectory) {
        self.directory = directory
    }

    /// Whether the standard output is a terminal that can be redrawn.
    package static var canRedraw: Bool { Terminal.isOutput && Environment.get("TERM") != "dumb" }

    /// Redraws the status and the latest events in place; `write` gets text for the terminal.
    ///
    /// - Returns: A sentence about the cluster's end.
    package func redraw(isVerbose: Bool, write: (String) -> Void) async throws -> String {
        let client = try await self.directory.runningClient()
        var shown = ""
        let units = try await self.followUnits()
        defer { units.task.cancel() }
        while let status = try? await units.latest.added(to: client.status()) {
            let frame = self.frame(ClusterText.status(status, isVerbose: isVerbose))
            // Each line erases its own rest, so the screen does not flicker.
            if frame != shown {
                write("\(shown.isEmpty ? "\u{1B}[2J" : "")\u{1B}[H\(frame)\u{1B}[J")
            }
            shown = frame
            try await Task.sleep(for: .milliseconds(250))
        }
        try Task.checkCancellation()
        return await self.directory.awaitSupervisorEnd()
    }

    /// Reports the status, and then each event as a line with the status after it.
    ///
    /// - Returns: A sentence about the cluster's end.
    package func follow(
        _ report: (_ event: String?, ClusterStatus?) throws -> Void
    ) async throws -> String {
        let client = try await self.directory.runningClient()
        let events = client.events()
        let keepAlive = client.keepAlive()
        defer { keepAlive.cancel() }
        let units = try await self.followUnits()
        defer { units.task.cancel() }
        try report(nil, try await units.latest.added(to: client.status()))
        var iterator = events.makeAsyncIterator()
        while let event = try? await iterator.next() {
            let status = try? await units.latest.added(to: client.status())
            try report(SupervisorJournal.stamped(event.sentence), status)
        }
        try Task.checkCancellation()
        return await self.directory.awaitSupervisorEnd()
    }

    /// Reads the hosts in the background, because a lost one takes seconds.
    private func followUnits() async throws -> (latest: LatestUnits, task: Task<Void, any Error>) {
        let latest = LatestUnits(try await UnitStatus(of: self.directory))
        let task = Task<Void, any Error> {
            while true {
                try await Task.sleep(for: .seconds(5))
                await latest.replace(with: try await UnitStatus(of: self.directory))
            }
        }
        return (latest, task)
    }

    /// As much as fits the screen; a frame that scrolled could not be overwritten.
    private func frame(_ status: String) -> String {
        let (width, height) = (Screen.output.width, Screen.output.height - 1)
        var lines = Screen.output.prose(status).split(
            separator: "\n",
            omittingEmptySubsequences: false
        )
        let room = min(Self.eventsMax, height - lines.count - 2)
        if room > 0,
            let events = try? MemberLog.lastLines(room, of: self.directory.supervisorLogPath)
        {
            lines += ["", "latest events (UTC)"] + events.map { $0[...] }
        }
        return lines.prefix(height).map { line in
            let printable = String(line.filter { $0 >= " " && $0 != "\u{7F}" })
            return TextWrap.truncated(printable, to: width - 1) + "\u{1B}[K\n"
        }.joined()
    }
}
