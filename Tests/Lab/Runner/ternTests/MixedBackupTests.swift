import Platform
import TestSupport
import Testing

@Suite struct MixedBackupTests {
    @Test func `a backup has the v2 keys if any member can send them, and otherwise says so`()
        async throws
    {
        let script = #"""
            printf '%s\n' 'apiVersion: tern/v1' 'kind: Cluster' 'name: lab' 'members: 3' \
                'store: {flags: {enable-v2: true}}' >lab.yaml
            tern up lab.yaml --store etcd
            ternctl set /_hidden value
            tern backup etcd.db | grep 'without any API v2 keys'
            tern upgrade n3 --store tern
            tern move-leader n1
            tern backup mixed.db | grep 'n3.*sent a snapshot' | grep -v without
            ternctl snapshot rotate series --keep 1
            for file in mixed.db series/latest.db; do
                ternctl util snapshot inspect $file -w json | grep '"v2Size":[1-9]'
            done
            """#
        try await Shell.use { shell in
            var environment = shell.environment
            environment["PATH"] = Files.parent(of: try BuiltTool.path("tern")) + ":/usr/bin:/bin"
            let result = try await BuiltTool.run(
                "/bin/bash",
                ["-o", "pipefail", "-exc", script],
                environment: environment,
                directory: shell.scratch.path,
                limit: .seconds(300)
            )
            #expect(result.status == 0, "\(result.output)\(result.errors)")
        }
    }
}
