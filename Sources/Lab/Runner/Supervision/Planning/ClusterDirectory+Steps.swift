import FoundationEssentials
import Planning
import Platform

extension ClusterDirectory {
    /// A longer log starts again.
    private static let stepsBytesMax = 4 << 20

    /// Appends a line to `steps.jsonl` if it can: a full disk here must not prevent a repair elsewhere.
    func log(_ step: LoggedStep) {
        let path = self.stepsPath
        if Files.size(path) ?? 0 > Self.stepsBytesMax { try? Files.remove(path) }
        guard let line = try? JSONEncoder().encode(step),
            let descriptor = try? Files.openForAppending(path)
        else { return }
        defer { Files.close(descriptor) }
        try? Files.write(Array(line) + "\n".utf8, to: descriptor, path: path)
    }
}
