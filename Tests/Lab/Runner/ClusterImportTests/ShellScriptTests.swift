import Platform
import TestSupport
import Testing

@Suite struct ShellScriptTests {
    /// A stand-in for etcd that prints the command line that it got, with its variable in front.
    private static let recorder = #"""
        #!/bin/sh
        printf 'ETCD_MAX_TXN_OPS=%s etcd' "$ETCD_MAX_TXN_OPS"; printf " '%s'" "$@"
        """#

    @Test(arguments: [
        #"A="--max-wals 1"; B='--snapshot-count=2'; etcd $A "$B" --name "a b" # --max-wals 3"#,
        #"N=; etcd --max-wals=${N:-4} --snapshot-count=1${N-5} ${N:+--max-snapshots=6}"#,
        "ETCD_MAX_TXN_OPS=7; etcd --max-wals 1",
        "set -a; ETCD_MAX_TXN_OPS=7; set +a; etcd --max-wals 1",
        "N=8 ETCD_MAX_TXN_OPS=$N env nice -n 1 etcd --max-wals 1",
        "MODE=b\nif [ $MODE = a ]; then N=1\nelif [ $MODE = b ]; then N=2\nelse N=3; fi\netcd --max-wals $N",
        #"N=1; [ -n "$N" ] && N=2; [ -z "$N" ] && N=3; [ $N = 2 ] || { N=4; exit; }; etcd --max-wals $N"#,
        "N=1; if [ -e /absent ]; then N=2; exit 1; fi; etcd --max-wals $N",
        #"ARGS=(--max-wals 1); ARGS+=("--name=a b" --snapshot-count $((2 * 3 + 1))); exec etcd "${ARGS[@]}""#,
        "cat >/dev/null <<EOF\netcd --max-wals 9\nEOF\netcd \\\n --max-wals 1 2>&1 | cat",
        #"set -- --max-wals 5; sh -c 'exec etcd "$@"' name "$@""#,
        "export ETCD_MAX_TXN_OPS=7; env -u ETCD_MAX_TXN_OPS etcd --max-wals 1",
        "ETCD_NAME=a ETCD_MAX_TXN_OPS=7 etcd",
        "exec etcd --max-wals 1\netcd --max-wals 2",
        "eval \"etcd --max-wals '3'\"",
    ])
    func `a script gives the flags that bash passes`(_ script: String) async throws {
        let directory = try TemporaryDirectory()
        try Files.writeAtomically(Self.recorder.utf8, to: "\(directory.path)/etcd", mode: 0o755)
        let real = try await BuiltTool.run(
            "/bin/bash",
            ["-c", script],
            environment: ["PATH": "\(directory.path):/usr/bin:/bin"]
        )
        let expected = try Copy(["command": real.output]).flags
        try #require(!expected.isEmpty, "\(real.output)\(real.errors)")
        #expect(try Copy(["start.sh": "#!/bin/bash\n\(script)"]).flags == expected)
        withExtendedLifetime(directory) {}
    }
}
