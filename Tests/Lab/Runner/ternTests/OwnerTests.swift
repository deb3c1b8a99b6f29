import Foundation
import Platform
import TestSupport
import Testing

@Suite struct OwnerTests {
    @Test func `a cluster stops when its owner is killed`() async throws {
        try await Shell.use { shell in
            let owner = try await ChildProcess.start(ProcessPlan("/bin/sleep", ["600"]))
            defer { owner.signal(9) }
            try await shell.succeed("up", "one", "--store", "tern", "--owner", "\(owner.pid)")
            let status = try await shell.succeed("status", "-o", "json").output
            let processes = status.matches(of: /"pid" : (\d+)/).compactMap { Int32($0.1) }
                .map(ProcessIdentity.init(pid:))
            #expect(!processes.isEmpty && processes.allSatisfy(\.isAlive))
            let again = try await shell.tern("up", "one", "--owner", "\(owner.pid)")
            #expect(again.status == 64 && again.errors.contains("already up"), "\(again.errors)")
            owner.signal(9)
            let hasStopped = try await eventually { !processes.contains(where: \.isAlive) }
            #expect(hasStopped)
        }
    }

    @Test func `an owner is refused where it cannot work`() async throws {
        let shell = try Shell()
        let missing = try await shell.tern("up", "one", "--owner", "\(Int32.max)")
        #expect(missing.status == 64 && missing.errors.contains("no process"), "\(missing.errors)")
        let own = "\(ProcessIdentity.current.pid)"
        let systemd = try await shell.tern("up", "one", "--launcher", "systemd", "--owner", own)
        #expect(
            systemd.status == 64 && systemd.errors.contains("--owner needs"),
            "\(systemd.errors)"
        )
    }
}
