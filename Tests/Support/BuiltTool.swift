import Foundation
package import Platform

package struct ToolResult: Sendable {
    package let exit: ProcessExit
    /// What it wrote to its standard output.
    package let output: String
    /// What it wrote to its standard error output.
    package let errors: String

    /// The line of its output that has a verdict; empty if there is none.
    package var verdict: Substring {
        self.output.split(separator: "\n").last {
            $0.starts(with: /Holds:|Violated:|Inconclusive:/)
        } ?? ""
    }

    /// The exit status, or -1 when a signal ended it.
    package var status: Int32 {
        guard case .exited(let status) = self.exit else { return -1 }
        return status
    }
}

/// The programs that this package builds, beside the test bundle, and others that tests run.
package enum BuiltTool {
    /// Where the build put `name`, or `TERN_PROGRAMS` says that another one's are.
    package static func path(_ name: String) throws -> String {
        let other = getenv("TERN_PROGRAMS").map { String(cString: $0) }
        let directory = try other ?? Files.parent(of: Executables.current())
        let path = "\(directory)/\(name)"
        guard Files.isFile(path) else {
            throw FixtureError("\(path) is missing: run scripts/build --tests")
        }
        return path
    }

    /// Runs `tern` with these arguments and waits for it, at most a minute.
    package static func tern(
        _ arguments: [String],
        environment: [String: String]? = nil,
        directory: String? = nil
    ) async throws -> ToolResult {
        try await Self.run(
            Self.path("tern"),
            arguments,
            environment: environment,
            directory: directory
        )
    }

    /// Runs a program and waits for it, or kills it after `limit`.
    ///
    /// - Throws: `LateRun` if it ends as Inconclusive only because the lab was late.
    package static func run(
        _ executable: String,
        _ arguments: [String],
        environment: [String: String]? = nil,
        directory: String? = nil,
        limit: Duration = .seconds(60)
    ) async throws -> ToolResult {
        let scratch = try TemporaryDirectory()
        let output = try Self.create("\(scratch.path)/output")
        let errors = try Self.create("\(scratch.path)/errors")
        var plan = ProcessPlan(
            executable,
            arguments,
            environment: environment,
            workingDirectory: directory
        )
        plan.standardOutput = .descriptor(output)
        plan.standardError = .descriptor(errors)
        let start = Date()
        let child = try await ChildProcess.start(plan)
        close(output)
        close(errors)
        let watchdog = Task {
            try await Task.sleep(for: limit)
            print("\(executable) \(arguments.first ?? "") is killed at its time limit of \(limit)")
            child.signal(SIGKILL)
        }
        let exit = await child.wait()
        watchdog.cancel()
        if exit == .exited(2), let directory, let late = LateRun(below: directory, since: start) {
            throw late
        }
        return ToolResult(
            exit: exit,
            output: try Files.readText("\(scratch.path)/output"),
            errors: try Files.readText("\(scratch.path)/errors")
        )
    }

    private static func create(_ path: String) throws -> Int32 {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw FixtureError("cannot create \(path)") }
        return descriptor
    }

    /// The repository's root: the directory that holds Package.swift.
    package static func repository() -> String {
        Files.parent(of: Files.parent(of: Files.parent(of: #filePath)))
    }

    /// A Python of scripts/prepare: by default the one with grpcio and jsonschema.
    package static func python(environment: String = "venv") throws -> String {
        let home = Environment.get("HOME") ?? "/root"
        let cache = Environment.get("XDG_CACHE_HOME") ?? "\(home)/.cache"
        let path = "\(cache)/tern/\(environment)/bin/python"
        guard Executables.find(path) != nil else {
            throw FixtureError("\(path) is missing: run scripts/prepare")
        }
        return path
    }
}
