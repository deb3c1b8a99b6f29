import Experiments
import EtcdAPI
import Glibc
import Platform
import Runs
import Supervision
import WorkloadMessages
import Workloads

/// The workload switch of a cluster that was started by hand, and the recording that the board shows.
actor BoardWorkload {
    enum State: String {
        case off, starting, on, stopping
    }

    private(set) var state = State.off
    private(set) var recording: BoardRecording
    private let directory: ClusterDirectory
    /// The temporary directory of the recordings.
    private let root: String
    /// Each recording has keys of its own, because its checker needs keys that did not exist.
    private let prefix: String
    private var recordings = 1
    private var load: Task<Void, Never>?
    /// The recordings whose keys may still exist; a request that timed out can arrive after a deletion.
    private var loaded: [RunRoster] = []
    private var reports: [String] = []

    init(_ directory: ClusterDirectory, plan: BoardPlan) async throws {
        var template = Array("\(Environment.get("TMPDIR") ?? "/tmp")/tern-board-XXXXXX".utf8CString)
        guard let root = mkdtemp(&template).map({ String(cString: $0) }) else {
            throw PlatformError("creating", "a temporary directory")
        }
        let id = String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16)
        let prefix = plan.keyStart + id + plan.separator
        self.directory = directory
        self.root = root
        self.prefix = prefix
        self.recording = try await BoardRecording(
            of: directory,
            at: "\(root)/1",
            prefix: "\(prefix)1\(plan.separator)"
        )
    }

    func start() async throws {
        guard self.state != .on else { return }
        guard self.state == .off else {
            throw ControlError("the workload is \(self.state.rawValue)")
        }
        self.state = .starting
        let target: any LoadTarget
        do {
            if !self.recording.isFresh { try await self.replaceRecording() }
            target = try await self.recording.loadTarget()
        } catch {
            self.state = .off
            throw error
        }
        let recording = self.recording
        self.state = .on
        self.loaded.append(recording.roster)
        self.load = Task {
            await recording.work(on: target)
            self.state = .stopping
            _ = await self.deleteKeys(through: recording.roster)
            self.state = .off
        }
    }

    func stop() async {
        if self.state == .on {
            self.state = .stopping
            self.recording.session.liveState.stopLoad()
        }
        await self.load?.value
    }

    /// Stops for good, and returns a sentence for everything that is left behind.
    func close() async -> [String] {
        await self.stop()
        var isClean = true
        for roster in self.loaded where isClean { isClean = await self.deleteKeys(through: roster) }
        if let report = self.recording.close() { self.reports.append(report) }
        if self.reports.isEmpty { try? Files.remove(self.root) }
        let keys =
            self.canDelete
            ? "note: the workload's keys may be left; once the cluster is up, delete them with ternctl del --prefix \(self.prefix)"
            : "note: the workload's keys are left, because the client cannot delete; they begin with \(self.prefix)"
        return self.reports.map { "a violation was found: \($0)" } + (isClean ? [] : [keys])
    }

    var hasViolations: Bool { !self.reports.isEmpty }

    private var canDelete: Bool { self.recording.plan.canDeleteKeys }

    private func replaceRecording() async throws {
        self.recordings += 1
        let former = self.recording
        self.recording = try await BoardRecording(
            of: self.directory,
            at: "\(self.root)/\(self.recordings)",
            prefix: "\(self.prefix)\(self.recordings)\(former.plan.separator)"
        )
        if let report = former.close() { self.reports.append(report) }
    }

    /// Asks all members at once, since some may not answer; the roster's namespace confines the request.
    private func deleteKeys(through roster: RunRoster) async -> Bool {
        guard self.canDelete else { return false }
        // Another supervisor has another cluster on the same ports.
        let supervisor = try? await self.directory.client.status().supervisor
        guard supervisor == self.recording.supervisor else { return false }
        let keyByKey = self.recording.session.experiment.workload.kind.writesOnlyGuarded
        return await withTaskGroup(of: Bool.self) { group in
            for route in roster.routes {
                group.addTask {
                    let connection = route.connect(nil, nil)
                    let isDone = (try? await connection.deleteKeys(keyByKey: keyByKey)) != nil
                    await connection.shutdown()
                    return isDone
                }
            }
            var isDone = false
            for await result in group where result { isDone = true }
            return isDone
        }
    }
}
