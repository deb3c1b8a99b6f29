import ClusterImport
import ClusterModel
import Clusters
import Testing

/// The import notices where a member keeps its data.
@Suite struct StorageTests {
    private func expect(_ problem: BootstrapProblem?, name: String, _ text: String) throws {
        let copy = try Copy([name: text]) { $0.nodes = 1 }
        #expect(copy.spec.realCluster?.bootstrap == problem.map { [$0] })
    }

    @Test(
        arguments: [
            ("/data/a", "volumes: ['kv:/data']", nil), ("/data", "volumes: ['./kv:/data/:z']", nil),
            ("/data", "volumes: ['${HOME}/kv:/data/member']", nil),
            ("/data", "volumes: [{type: volume, source: kv, target: /data}]", nil),
            ("a", "volumes: ['kv:/data'], working_dir: /data", nil),
            ("/data/${N}", "volumes: ['kv:/data']", nil),
            ("/data", "volumes: ['kv:/var/kv']", .dataOutsideVolume),
            ("/database", "volumes: ['kv:/data']", .dataOutsideVolume),
            ("/data/../a", "volumes: ['kv:/data']", .dataOutsideVolume),
            ("/data --wal-dir /wal", "volumes: ['kv:/data']", .dataOutsideVolume),
            ("/data", "volumes: [/data]", .dataPlaceUnknown),
            ("a", "tty: true", .dataOutsideVolume),
            ("/data/a", "volumes: ['kv:/data'], tmpfs: '/data/a:size=1g'", .dataInMemory),
            ("/data", "volumes: [{type: tmpfs, target: /data}]", .dataInMemory),
            ("/data", "volumes: ['ram:/data']", .dataInMemory),
            ("/data", "volumes: ['/dev/shm/a:/data']", .dataInMemory),
            ("a", "volumes: ['kv:/data']", .dataPlaceUnknown),
            ("/data", "volumes_from: [other]", .dataPlaceUnknown),
        ] as [(String, String, BootstrapProblem?)]
    )
    func `in a Compose file`(
        _ directory: String,
        _ keys: String,
        _ problem: BootstrapProblem?
    ) throws {
        let text = """
            services:
              etcd: {image: etcd, command: "etcd --data-dir \(directory)", \(keys)}
            volumes: {kv: {}, ram: {driver_opts: {type: tmpfs, device: tmpfs}}}
            """
        try self.expect(problem, name: "compose.yaml", text)
    }

    @Test(
        arguments: [
            ("claim", "", nil), ("a", "persistentVolumeClaim: {claimName: a}", nil),
            ("a", "hostPath: {path: /var/lib/etcd}", nil),
            ("a", "hostPath: {path: /run/etcd}", .dataInMemory),
            ("a", "emptyDir: {medium: Memory}", .dataInMemory),
            ("a", "emptyDir: {}", .dataOutsideVolume), ("a", "", .dataOutsideVolume),
            ("missing", "", .dataPlaceUnknown),
        ] as [(String, String, BootstrapProblem?)]
    )
    func `in a StatefulSet`(_ volume: String, _ source: String, _ problem: BootstrapProblem?) throws
    {
        let text = """
            kind: StatefulSet
            spec:
              volumeClaimTemplates: [{metadata: {name: claim}}]
              template:
                spec:
                  volumes: [{name: a, \(source)}]
                  containers:
                    - name: etcd
                      command: [sh, -c, "exec etcd --data-dir /var/run/etcd/$HOSTNAME"]
                      volumeMounts: [{name: \(volume), mountPath: /var/run/etcd}]
            """
        try self.expect(problem, name: "set.yaml", text)
    }

    @Test(
        arguments: [
            ("etcd --name a", nil), ("etcd --data-dir /var/lib/etcd", nil),
            ("etcd --data-dir /dev/shm/a", .dataInMemory),
            ("etcd --data-dir /tmp/a", .dataPlaceUnknown),
            ("etcd --data-dir /var/run/etcd/a", .dataPlaceUnknown),
            ("etcd --data-dir $(mktemp -d)", .dataPlaceUnknown),
            ("etcd --data-dir $XDG_RUNTIME_DIR/etcd", .dataPlaceUnknown),
            ("etcd --data-dir $HOME/etcd", nil), ("cd /srv; etcd --name a", nil),
            ("cd /dev/shm; etcd --name a", .dataPlaceUnknown),
            ("cd /dev/shm; etcd --data-dir a", .dataInMemory),
            ("mount -t tmpfs tmpfs /a; etcd --data-dir /a/b", .dataPlaceUnknown),
            ("mount -t tmpfs tmpfs /b; etcd --data-dir /a/b", nil),
            ("docker run -v /a etcd:3.5.16 etcd --data-dir /a", .dataOutsideVolume),
            ("docker run --rm -v kv:/data etcd:3.5.16 etcd --data-dir /data", nil),
            ("docker run --mount type=bind,src=/kv,dst=/a etcd:3.5.16 etcd --data-dir /a", nil),
            ("docker run -v kv:/bitnami/etcd bitnami/etcd:3.5.16", nil),
            ("docker run -v kv:/data bitnami/etcd:3.5.16", .dataOutsideVolume),
            ("docker run --rm etcd:3.5.16 etcd --name a", .dataOutsideVolume),
            ("docker run --tmpfs /a etcd:3.5.16 etcd --data-dir /a", .dataInMemory),
        ] as [(String, BootstrapProblem?)]
    )
    func `in a command`(_ command: String, _ problem: BootstrapProblem?) throws {
        try self.expect(problem, name: "start.sh", command)
    }

    @Test(
        arguments: [
            ("%S/etcd", "", nil), ("%t/etcd", "", .dataInMemory),
            ("%T/etcd", "", .dataPlaceUnknown), ("/var/run/etcd", "", .dataInMemory),
            ("/var/tmp/etcd", "PrivateTmp=yes", .dataPlaceUnknown), ("/var/tmp/etcd", "", nil),
            ("/a/b", "ExecStartPre=-/bin/mount -t tmpfs tmpfs /a", .dataPlaceUnknown),
            ("a", "WorkingDirectory=/run/etcd", .dataInMemory),
            ("/var/lib/etcd", "TemporaryFileSystem=/var", .dataInMemory),
            ("/var/lib/etcd", "TemporaryFileSystem=/var:ro\nStateDirectory=etcd", nil),
            ("/var/lib/etcd", "TemporaryFileSystem=/var:ro\nBindPaths=/var/lib/etcd", nil),
        ] as [(String, String, BootstrapProblem?)]
    )
    func `in a unit`(_ directory: String, _ lines: String, _ problem: BootstrapProblem?) throws {
        let text = "[Service]\nExecStart=/bin/etcd --data-dir \(directory)\n\(lines)\n"
        try self.expect(problem, name: "etcd.service", text)
    }

    @Test(arguments: [
        "kind: ClusterConfiguration\netcd: {local: {dataDir: /dev/shm/etcd}}",
        "data-dir: /run/k3s\netcd-arg: [election-timeout=5000]",
        "name: a\ndata-dir: /dev/shm/etcd\nlisten-client-urls: http://a:1",
    ])
    func `in a configuration file`(_ text: String) throws {
        try self.expect(.dataInMemory, name: "config.yaml", text)
    }

    @Test func `a configuration alone does not show that /run is in memory`() throws {
        let text = "name: a\ndata-dir: /var/run/etcd/a\nlisten-client-urls: http://a:1"
        try self.expect(.dataPlaceUnknown, name: "config.yaml", text)
    }
}
