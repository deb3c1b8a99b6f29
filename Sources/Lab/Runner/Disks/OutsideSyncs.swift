import CDiskCalls
package import ClusterModel
import Glibc
import LabPlatform
package import Platform

/// Notices when a client, a command or another member syncs a member's files.
///
/// Such a program survives the member's power loss, and may still sync and acknowledge a write that the lab
/// has discarded. So the power loss must keep the files. The notice is a marker file, because clients are
/// not children of the supervisor.
package struct OutsideSyncs: Sendable {
    /// The canonical path of the directory with all data directories.
    private let root: String
    private let locator: FileLocator
    private let markerDirectory: String
    private let tern: String

    package init(root: String, markerDirectory: String, tern: String = "/proc/self/exe") {
        self.root = Files.canonical(root)
        self.locator = FileLocator(directories: [self.root])
        self.markerDirectory = markerDirectory
        self.tern = tern
    }

    /// Nil if the cluster cannot have a power loss.
    package init?(of cluster: ResolvedCluster, runtimeDirectory: String) {
        guard cluster.diskInterception == .writes,
            let member = cluster.localMembers.last(where: { cluster.ownDirectory(of: $0) != nil })
        else { return nil }
        self.init(root: Files.parent(of: member.dataDirectory), markerDirectory: runtimeDirectory)
    }

    /// Starts a program that is not a member, with its syncs watched if there is a watcher.
    package static func start(
        _ plan: ProcessPlan,
        watchedBy watcher: Self?
    ) async throws -> ChildProcess {
        guard let watcher else { return try await ChildProcess.start(plan) }
        let (child, listener) = try await DiskInterception.syncs.start(plan, through: watcher.tern)
        DetachedThread.start {
            defer { close(listener) }
            var call = tern_disk_call()
            while tern_disk_receive(listener, &call) {
                watcher.note(call)
                tern_disk_continue(listener, call.id)
            }
        }
        return child
    }

    /// Marks the data directories that a call syncs, before the kernel performs it.
    func note(_ call: tern_disk_call) {
        let reader = DiskCallReader(locator: self.locator) { _ in false }
        let paths: [String]
        switch reader.read(call) {
        case .sync(.file(let file)):
            let shown = (try? Files.destination(ofLink: file)) ?? file
            paths = [self.locator.path(of: file, shownAs: shown, in: call.thread) ?? shown]
        case .sync(.mappings(let mappings)):
            paths = mappings.compactMap {
                self.locator.path(of: $0.handle, shownAs: $0.path, in: call.thread)
            }
        case .sync(.disk), .opaque:
            let names = (try? Files.list(self.root)) ?? []
            paths = names.map { "\(self.root)/\($0)" }
        default: return
        }
        for marker in paths.compactMap(self.marker(for:)) {
            _ = OpenFile(marker, flags: O_WRONLY | O_CREAT)
        }
    }

    /// Whether one of these canonical directories was synced since the last call.
    func takeMarkers(of directories: [String]) -> Bool {
        directories.compactMap(self.marker(for:)).map { unlink($0) }.contains(0)
    }

    private func marker(for path: String) -> String? {
        guard path.hasPrefix("\(self.root)/"),
            let name = path.dropFirst(self.root.count).split(separator: "/").first
        else { return nil }
        return "\(self.markerDirectory)/\(name).synced"
    }
}
