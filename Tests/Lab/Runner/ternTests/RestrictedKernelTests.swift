import TestSupport
import Testing

/// `tern` on a kernel that lacks or denies a system call.
@Suite(.enabled(if: TestMachine.isX86, "needs x86-64")) struct RestrictedKernelTests {
    private enum Call: Int { case ptrace = 101, unshare = 272, pidfdOpen = 434, closeRange = 436 }

    /// Runs `tern` under a seccomp filter that answers one call with ENOSYS.
    private func tern(
        _ words: String...,
        without call: Call,
        in shell: Shell
    ) async throws -> ToolResult {
        let script = """
            import ctypes, os, struct, sys
            load_number, if_denied = (0x20, 0, 0, 0), (0x15, 0, 1, \(call.rawValue))
            enosys, allow = (6, 0, 0, 0x50026), (6, 0, 0, 0x7FFF0000)
            rules = ctypes.create_string_buffer(struct.pack("HBBI" * 4, *load_number, *if_denied, *enosys, *allow))
            no_new_privileges, set_seccomp, prctl = 38, 22, ctypes.CDLL(None).prctl
            prctl(no_new_privileges, 1, 0, 0, 0)
            if prctl(set_seccomp, 2, struct.pack("HP", 4, ctypes.addressof(rules))):
                sys.exit("cannot install the filter")
            os.execv(sys.argv[1], sys.argv[1:])
            """
        return try await BuiltTool.run(
            BuiltTool.python(),
            ["-c", script, BuiltTool.path("tern")] + words,
            environment: shell.environment,
            directory: shell.scratch.path
        )
    }

    @Test func `members start without close_range`() async throws {
        try await Shell.use { shell in
            let up = try await self.tern("up", "one", without: .closeRange, in: shell)
            #expect(up.status == 0, "\(up.errors)")
        }
    }

    @Test func `doctor fails only for the clusters that need namespaces`() async throws {
        let refused = try await self.tern("doctor", "netns", without: .unshare, in: Shell())
        #expect(refused.status == 3 && refused.output.contains("fail  cluster"))
        #expect(!refused.output.contains("kinds are supported"))
        let proxied = try await self.tern("doctor", "three", without: .unshare, in: Shell())
        #expect(proxied.status == 0 && proxied.output.contains("warn  netns links"))
    }

    @Test func `doctor notices the calls that the lab needs`() async throws {
        let untraced = try await self.tern("doctor", without: .ptrace, in: Shell())
        #expect(untraced.status == 0 && untraced.output.contains("warn  crash points"))
        let unwatched = try await self.tern("doctor", without: .pidfdOpen, in: Shell())
        #expect(unwatched.status == 3 && unwatched.output.contains("fail  kernel"))
    }
}
