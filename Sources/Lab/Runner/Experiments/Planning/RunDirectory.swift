import Basics
package import Foundation
import Platform
import Reports

package struct RunDirectory: Sendable, Hashable {
    package let path: String

    package var id: String { URL(fileURLWithPath: self.path).lastPathComponent }

    /// Where runs are kept, relative to the working directory.
    package static let root = RunFiles.root
    /// The link to the newest run, beside the runs.
    package static let latest = "latest"

    package struct Failure: ExitCoded {
        package let description: String

        package let exitCode: Int32

        package init(description: String, exitCode: Int32) {
            self.description = description
            self.exitCode = exitCode
        }
    }

    package init(existing path: String) {
        self.path = path
    }

    /// Makes the directory of a new run: `told`, which must be empty or absent, or a fresh one under
    /// the working directory's runs, to which `latest` then points.
    package static func create(
        told: String?,
        name: String,
        date: Date = Date(),
        root: String = Self.root
    ) throws -> RunDirectory {
        if let told {
            let path = try Files.absolute(told)
            let isDirectory = Files.isDirectory(path)
            guard try !Files.exists(path) || isDirectory && Files.list(path).isEmpty else {
                throw Failure(
                    description:
                        "\(told) is not \(isDirectory ? "empty" : "a directory"): specify a new directory",
                    exitCode: 64
                )
            }
            try Files.makeDirectories(path)
            return RunDirectory(existing: path)
        }
        let root = try Files.absolute(root)
        do {
            return try Self.createFresh(in: root, name: name, date: date)
        } catch {
            throw Failure(
                description:
                    "cannot store runs in \(root) (\(error)): run from a writable directory, or"
                    + " specify one with --out",
                exitCode: 3
            )
        }
    }

    private static func createFresh(
        in root: String,
        name: String,
        date: Date
    ) throws -> RunDirectory {
        try Files.makeDirectories(root)
        // What a run leaves behind is nobody's source.
        let ignore = "\(Files.parent(of: root))/.gitignore"
        if !Files.exists(ignore) { try Files.writeAtomically(Array("*\n".utf8), to: ignore) }
        let path = try Self.makeFresh(root, "\(Self.stamp(date))-\(name)")
        try Self.point("\(root)/\(Self.latest)", to: path)
        return RunDirectory(existing: path)
    }

    /// Two runs may start in the same second; the second one's name gets a number.
    private static func makeFresh(_ root: String, _ name: String) throws -> String {
        for attempt in 1...100 {
            let path = attempt == 1 ? "\(root)/\(name)" : "\(root)/\(name)-\(attempt)"
            do {
                try FileManager.default.createDirectory(
                    atPath: path,
                    withIntermediateDirectories: false
                )
                return path
            } catch CocoaError.fileWriteFileExists {
                continue
            } catch {
                throw Failure(
                    description: "cannot create a run in \(root): \(error.localizedDescription)",
                    exitCode: 3
                )
            }
        }
        throw Failure(description: "too many runs were started in the same second", exitCode: 3)
    }

    private static func stamp(_ date: Date) -> String {
        let formatter = DateFormatter()
        formatter.locale = Locale(identifier: "en_US_POSIX")
        formatter.timeZone = TimeZone(identifier: "UTC")
        formatter.dateFormat = "yyyyMMdd-HHmmss"
        return formatter.string(from: date)
    }

    /// Replaces a symbolic link in one step, so that readers always find one.
    private static func point(_ link: String, to path: String) throws {
        let fresh = "\(link).\(ProcessInfo.processInfo.processIdentifier)"
        try? FileManager.default.removeItem(atPath: fresh)
        let name = URL(fileURLWithPath: path).lastPathComponent
        try FileManager.default.createSymbolicLink(atPath: fresh, withDestinationPath: name)
        guard rename(fresh, link) == 0 else { throw PlatformError("pointing", link) }
    }

    package func file(_ name: String) -> String { "\(self.path)/\(name)" }

    package var history: String { self.file("history.jsonl") }
    /// The experiment with everything drawn.
    package var experiment: String { self.file(RunFiles.experiment) }
    /// The cluster file with the advice of an assessment.
    package var advised: String { self.file("advised.yaml") }
    package var verdict: String { self.file("verdict.json") }
    package var summary: String { self.file("summary.md") }
    package var junit: String { self.file("junit.xml") }
    package var report: String { self.file("report.html") }
}
