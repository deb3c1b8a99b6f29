import LabEvents
import Launchers
import Runs
import Experiments
import Basics
import ClusterCommands
import ClusterModel
import Clusters
import Faults
import FoundationEssentials
import HTTP
import Histories
import Platform
import Reports
import Supervision

/// The board of one cluster: it feeds the page's event streams and performs its actions.
///
/// Each stream asks for the newest state when its browser has taken the previous one, so nothing is queued.
actor LiveBoard: BoardSource {
    enum Owner {
        case user(BoardWorkload)
        case run(RunPlan, BoardHistory)
    }

    private struct Ending {
        var sentence: String
        /// A run's verdict and last picture.
        var verdict: BoardTile?
        var picture: String?
    }

    private static let interval = Duration.milliseconds(250)

    private let directory: ClusterDirectory
    private let owner: Owner
    private let commands: BoardCommands
    /// The cluster when the board began, which a saved experiment starts from.
    private let initial: ResolvedCluster
    private var kinds: JSONText
    private var log = BoardLog()
    private var journal = BoardJournal(start: MonotonicClock.now(), leader: "")
    private var ending: Ending?

    init(_ cluster: ResolvedCluster, in directory: ClusterDirectory, owner: Owner, consent: Consent)
    {
        let isRun = if case .run = owner { true } else { false }
        let commands = BoardCommands(directory: directory, consent: consent, isRun: isRun)
        self.directory = directory
        self.owner = owner
        self.commands = commands
        self.initial = cluster
        self.kinds = commands.kinds(of: cluster)
    }

    /// Follows the supervisor's events and the members' logs, from the supervisor's start to its end.
    func follow() async {
        let client = self.directory.client
        while self.commands.isRun, (try? await client.status()) == nil {
            guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { return }
        }
        let events = client.events()
        guard let status = try? await client.status() else { return }
        // A run's members are still starting.
        let down = self.commands.isRun ? nil : try? status.members(meantBy: ["@all"], whoAre: .down)
        self.journal = BoardJournal(
            start: status.time,
            leader: status.leader,
            down: down ?? [],
            paused: (try? status.members(meantBy: ["@all"], whoAre: .paused)) ?? []
        )
        var logs = Task { await self.followLogs(recent: 1_000) }
        defer { logs.cancel() }
        do {
            for try await event in events {
                if event.isFromPoll { continue }
                if case .service(let line) = event, line.kind == .status { continue }
                self.journal.take(event, now: MonotonicClock.now())
                self.log.append(event.sentence, of: "")
                guard case .roster(let cluster, _) = event else { continue }
                self.kinds = self.commands.kinds(of: cluster)
                logs.cancel()
                logs = Task { await self.followLogs(recent: 0) }
            }
        } catch {
            // The caller finds out what became of the supervisor.
        }
    }

    private func followLogs(recent: Int) async {
        guard let logs = try? ClusterLogs(self.directory, members: []) else { return }
        if recent > 0 {
            for line in (try? await logs.tail(recent)) ?? [] {
                self.log.append(line.text, of: line.member)
            }
        }
        for await line in logs.follow() { self.log.append(line.text, of: line.member) }
    }

    /// Has every stream send this sentence and end.
    func end(_ sentence: String, report: RunReport? = nil) {
        self.ending = Ending(
            sentence: sentence,
            verdict: report.map {
                BoardTile($0.status, $0.status.rawValue, "the verdict of the run")
            },
            picture: report?.boardJSON
        )
    }

    private func history() async -> BoardHistory {
        switch self.owner {
        case .user(let workload): await workload.recording.history
        case .run(_, let history): history
        }
    }

    func stream(to browser: BoardConnection) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.sendPictures(to: browser) }
            group.addTask { try await self.sendStates(to: browser) }
            for try await _ in group {}
        }
        try await browser.send(
            event: "end",
            JSONText.string(self.ending?.sentence ?? "").compact(.plain)
        )
    }

    private func sendStates(to browser: BoardConnection) async throws {
        var linesSent = 0
        while true {
            let isLast = self.ending != nil
            try await browser.send(event: "state", await self.state().compact(.plain))
            let lines = self.log.lines(after: linesSent)
            linesSent = self.log.count
            if !lines.isEmpty {
                try await browser.send(event: "log", JSONText.array(lines).compact(.plain))
            }
            if isLast { return }
            try await Task.sleep(for: Self.interval)
        }
    }

    private func sendPictures(to browser: BoardConnection) async throws {
        var sent = ""
        while true {
            let ending = self.ending
            var picture = ending?.picture ?? ""
            if picture.isEmpty { picture = await self.history().picture(isLast: ending != nil) }
            if picture != sent { try await browser.send(event: "picture", picture) }
            sent = picture
            if ending != nil { return }
            try await Task.sleep(for: Self.interval / 2)
        }
    }

    /// It has no members while the supervisor does not answer.
    private func state() async -> JSONText {
        let history = await self.history()
        var verdict = await history.verdict(isRun: self.commands.isRun)
        if case .user(let workload) = self.owner, await workload.hasViolations,
            history.session.liveState.snapshot.violation == nil
        {
            verdict = BoardTile(.violated, "Violated earlier", "tern board ends with its report")
        }
        var fields: [(String, JSONText)] = [
            ("cluster", .string(self.initial.name)), ("kinds", self.kinds),
            ("verdict", (self.ending?.verdict ?? verdict).json),
        ]
        switch self.owner {
        case .user(let workload):
            fields.append(("workload", .string(await workload.state.rawValue)))
        case .run(let plan, _):
            fields.append(("run", .string(plan.experiment.name)))
            fields.append(("phase", .string(history.session.liveState.snapshot.phase.rawValue)))
        }
        if let status = try? await self.directory.client.status() {
            fields += status.boardFields(writes: await history.writes())
        }
        return .object(fields)
    }

    func perform(_ action: String, body: [UInt8]) async -> HTTPResponse {
        if let ending = self.ending { return .text(409, ending.sentence) }
        do {
            switch (action, self.owner) {
            case ("command", _):
                guard let words = try? JSONDecoder().decode([String].self, from: Data(body)) else {
                    return .text(400, "the body must be a JSON array of the command's words")
                }
                return .text(200, try await self.run(words))
            case ("heal", _): return .text(200, try await self.healAll())
            case ("save", _): return .text(200, try await self.save())
            case ("workload/on", .user(let workload)): try await workload.start()
            case ("workload/off", .user(let workload)): await workload.stop()
            default: return .notFound
            }
            return .empty(204)
        } catch {
            return .text(409, "\(error)")
        }
    }

    private func run(_ words: [String]) async throws -> String {
        guard case .run(_, let history) = self.owner else {
            return try await self.commands.run(words)
        }
        let run = history.session.liveState
        guard run.beginCommand() else {
            throw ControlError("a run accepts faults only during its load")
        }
        defer { run.endCommand() }
        let text = try await self.commands.run(words)
        history.session.recorder.note("from the board: \(ShellWord.line(words))")
        return text
    }

    /// `tern stop` is not a fault, so `tern heal` leaves its members down; this starts them too.
    private func healAll() async throws -> String {
        let healed = try await self.run(["heal", "--all"])
        let status = try await self.directory.client.status()
        let down = try status.members(meantBy: ["@all"], whoAre: .down)
        // The faults that are left are operations, which start their own members.
        guard !self.commands.isRun, !down.isEmpty, status.activeFaults.isEmpty else {
            return healed
        }
        let start = ["start"] + down
        return "\(healed)\n$ tern \(ShellWord.line(start))\n" + (try await self.run(start))
    }

    /// Returns the command that runs the file, and then a line for each thing that it does not repeat.
    private func save() async throws -> String {
        let name: String
        var notes: [String]
        switch self.owner {
        case .user:
            let schedule = self.schedule(of: try await self.directory.client.faults(), from: nil)
            guard !schedule.steps.isEmpty else {
                let reasons =
                    ["there is nothing to save yet; inject a fault first"] + schedule.notes
                throw ControlError(reasons.joined(separator: "\n"))
            }
            name = try SavedExperiment.write(self.initial, schedule: schedule)
            notes = schedule.notes
            if SavedExperiment.keepsAddresses(of: self.initial) {
                notes.append(
                    "the file keeps the name and addresses of this cluster; run tern down"
                        + " \(self.initial.name) first"
                )
            }
        case .run(let plan, let history):
            // These include the faults on a program's instances, and those that were given up.
            let run = history.session.liveState.snapshot
            guard run.phase == .load, let start = run.loadStart else {
                throw ControlError("a run can be saved only during its load")
            }
            let begun = run.faults.filter { $0.effectiveStart != nil || $0.outcome != .effective }
            let schedule = self.schedule(of: begun, from: start)
            name = try SavedExperiment.write(plan, schedule: schedule)
            notes = schedule.notes
        }
        let command = ShellWord.line(["tern", "run", try Files.absolute(name)])
        return ([command] + notes.map { "note: \($0)" }).joined(separator: "\n")
    }

    private func schedule(of records: [FaultRecord], from loadStart: Int64?) -> BoardSchedule {
        let capabilities = self.initial.capabilities(.planned)
        return BoardSchedule(
            of: records,
            in: self.journal,
            loadStart: loadStart,
            now: MonotonicClock.now(),
            allows: { capabilities.obstacle(to: $0) == nil }
        )
    }
}
