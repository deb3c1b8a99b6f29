package import Disks
import Clusters
import Glibc
package import Platform

/// Runs a program to its end and collects its output.
package enum CapturedCommand {
    /// The standard output of a program that succeeds.
    ///
    /// - Throws: `ClustersError` with `operation` and the program's last message if it fails, or is killed at `limit`.
    package static func output(
        of plan: ProcessPlan,
        for operation: String,
        within limit: Duration? = nil,
        endsChildren: Bool = false,
        outsideSyncs: OutsideSyncs? = nil
    ) async throws -> String {
        var plan = plan
        let (output, errors) = (try Pipe.open(), try Pipe.open())
        plan.standardOutput = .descriptor(output.write)
        plan.standardError = .descriptor(errors.write)
        async let text = Self.text(from: output.read)
        async let complaints = Self.text(from: errors.read)
        let child: ChildProcess
        do {
            defer { for end in [output.write, errors.write] { Files.close(end) } }
            child = try await OutsideSyncs.start(plan, watchedBy: outsideSyncs)
        }
        let timeout = limit.map { limit in
            Task {
                try await Task.sleep(for: limit)
                return child.signalGroup(SIGKILL)
            }
        }
        let exit = await child.wait()
        timeout?.cancel()
        // A child in the background would keep the pipes open.
        if endsChildren { child.signalGroup(SIGKILL) }
        if let limit, (try? await timeout?.value) == true {
            throw ClustersError(operation, "it did not finish within \(limit.components.seconds) s")
        }
        guard exit != .exited(0) else { return await text }
        throw ClustersError(
            operation,
            Self.reason(in: await complaints) ?? "it ended with \(exit)"
        )
    }

    /// The line of a program's error output that explains its failure.
    static func reason(in errors: String) -> String? {
        let lines = (LoginShell.scriptOutput(in: errors) ?? errors).split(
            whereSeparator: \.isNewline
        )
        // nft follows its reason with the faulty line, and underlines that.
        if lines.last?.allSatisfy({ " \t^~".contains($0) }) == true,
            let reason = lines.first(where: { $0.contains("Error: ") })
        {
            return String(reason)
        }
        let closings = ["Try '", "See ", "tar: Exiting with", "tar: Error is not recoverable"]
        return (lines.last { !closings.contains(where: $0.hasPrefix) } ?? lines.last).map(
            String.init
        )
    }

    /// Reads a descriptor to its end, and closes it.
    static func text(from descriptor: Int32) async -> String {
        var bytes: [UInt8] = []
        for await chunk in Self.chunks(from: descriptor) { bytes += chunk }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// The bytes that arrive at a descriptor, which is closed at their end.
    package static func chunks(from descriptor: Int32) -> AsyncStream<[UInt8]> {
        let (chunks, continuation) = AsyncStream.makeStream(of: [UInt8].self)
        Poller.shared.watch(descriptor) { descriptor in
            let chunk = Files.readSome(descriptor)
            guard !chunk.isEmpty else {
                continuation.finish()
                return .close
            }
            continuation.yield(chunk)
            return .again
        }
        return chunks
    }
}
