import Launchers
import ClusterModel
import Clusters
import Platform
import TestSupport
import Testing

/// Rendered units on the hosts they are for: a systemd of their own starts them, in namespaces where
/// nothing was ever made for them.
@Suite struct SystemdStartTests {
    /// Starts a cluster's target and waits until every service serves, or tells why one does not.
    private static let script = #"""
        set -eu
        scratch=$1 target=$2 home=$3
        # A home as it is made for people: closed to others, and nothing in it.
        mkdir -p "$home"; chmod 0700 "$home"; chown 1000:1000 "$home"
        mkdir -p "$home/bin"; cp "$scratch/store" "$home/bin/store"
        cp "$scratch/store" /srv/store
        cp -r "$scratch"/units/* /run/systemd/system/
        if [ -e "$scratch/before" ]; then . "$scratch/before"; fi
        systemctl daemon-reload
        systemctl start --no-block "$target"
        services=$(cd "$scratch/units" && ls ./*.service | sed 's,^\./,,')
        for _ in $(seq 600); do
            states=$(systemctl is-active $services || true)
            case $states in *failed*) break ;; esac
            if [ -z "$(echo "$states" | grep -v '^active$')" ]; then
                if [ -e "$scratch/after" ]; then . "$scratch/after"; fi
                exit 0
            fi
            sleep 0.1
        done
        systemctl status --no-pager --lines=0 $services >&2 || true
        exit 1
        """#

    private static let withSystemd = "\(BuiltTool.repository())/scripts/with-systemd"

    static let clusters: [(String, String)] = [
        (
            "on hosts whose people keep store and data in a home",
            """
            links: direct
            store: {binary: /home/somebody/bin/store}
            ports: {client: 2379, peer: 2479}
            members:
              - {name: a, host: elsewhere, address: 127.0.0.1, dataDirectory: /home/somebody/a}
              - {name: b, host: elsewhere, address: 127.0.0.1, dataDirectory: /srv/etcd/b}
              - {name: c, host: elsewhere, address: 127.0.0.1, dataDirectory: /var/lib/etcd/c}
            """
        ),
        (
            "on a host where the store has an account of its own",
            """
            links: direct
            store: {binary: /srv/store, flags: {wal-dir: /srv/etcd/log}}
            systemd: {user: nobody, group: nogroup}
            ports: {client: 2379, peer: 2479}
            members:
              - {name: a, host: elsewhere, address: 127.0.0.1, dataDirectory: /srv/etcd/a}
            """
        ),
        (
            "on this machine, where tern up never ran",
            """
            links: direct
            store: {binary: SCRATCH/store, flags: {wal-dir: /home/somebody/log}}
            ports: {client: 2379, peer: 2479}
            members: 1
            """
        ),
        (
            "on a host where ternd's log lies beside what is root's",
            """
            links: direct
            store: {kind: tern, binary: /srv/store, flags: {wal-dir: /srv/log}}
            systemd: {user: nobody, group: nogroup}
            ports: {client: 2379, peer: 2479}
            members:
              - {name: a, host: elsewhere, address: 127.0.0.1, dataDirectory: /srv/ternd/a}
            """
        ),
    ]

    @Test(arguments: Self.clusters)
    func `rendered units start`(_ place: String, _ text: String) async throws {
        let scratch = try TemporaryDirectory()
        let isOurs = text.contains("kind: tern")
        let store = try isOurs ? BuiltTool.path("ternd") : ToolLookup.etcd()
        try Files.writeAtomically(Files.read(store), to: "\(scratch.path)/store", mode: 0o755)
        let head = "apiVersion: tern/v1\nkind: Cluster\nname: lab\n"
        let written = head + text.replacing("SCRATCH", with: scratch.path)
        let options = ResolutionOptions(
            machine: Machine(hostName: "here", addresses: ["127.0.0.2"]),
            environment: ["HOME": "/home/somebody"]
        )
        let cluster = try ClusterSpec(parsing: written, file: "lab.yaml").resolve(options)
        let units = UnitRenderer(cluster, source: "lab.yaml").all()
        _ = try UnitRenderer.write(units, into: "\(scratch.path)/units")
        let result = try await BuiltTool.run(
            Self.withSystemd,
            [
                "bash", "-c", Self.script, "bash", scratch.path, "tern-lab.target",
                "/home/somebody",
            ]
        )
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.errors)") }
        #expect(result.status == 0, "\(place): \(result.errors)")
    }

    /// One machine plays the three hosts: each has an address of loopback, and sees its own certificates
    /// where all look for theirs.
    @Test func `the controllers start with certificates of tern pki, and take a put`() async throws
    {
        let scratch = try TemporaryDirectory()
        let place = scratch.path
        for (name, program) in [
            ("store", try BuiltTool.path("ternd")), ("etcdctl", try ToolLookup.etcdctl()),
        ] {
            try Files.writeAtomically(Files.read(program), to: "\(place)/\(name)", mode: 0o755)
        }
        let file = try Files.readText("\(BuiltTool.repository())/clusters/controllers.yaml")
            .replacing("192.0.2.", with: "127.0.0.")
            .replacing("kind: etcd", with: "kind: tern")
            .replacing("/usr/local/bin/etcd", with: "/srv/store")
            .replacing("/etc/etcd/pki", with: "/srv/pki")
            .replacing("user: etcd", with: "user: nobody")
            .replacing("group: etcd", with: "group: nogroup")
        try Files.writeAtomically(file.utf8, to: "\(place)/controllers.yaml")
        let making = #"""
            set -e
            "$0" units render controllers.yaml --out units
            for n in 0 1 2; do
                mkdir -p host$n/etcd host$n/data units/tern-controllers-controller-$n.service.d
                if [ $n != 0 ]; then cp host0/etcd/ca.* host$n/etcd; fi
                "$0" pki init --dir host$n --name controller-$n --host 127.0.0.1$n
                printf '[Service]\nBindPaths=/srv/host%s/etcd:/srv/pki /srv/host%s/data:/var/lib/etcd\n' \
                    $n $n >units/tern-controllers-controller-$n.service.d/host.conf
            done
            """#
        let made = try await BuiltTool.run(
            "/bin/sh",
            ["-c", making, BuiltTool.path("tern")],
            directory: place
        )
        try #require(made.status == 0, "\(made.errors)")
        let before = #"cp -r "$scratch"/host? /srv; mkdir /srv/pki; chown -R nobody /srv/host?"#
        let after = #"""
            cd /srv/host0
            ask() { ETCDCTL_API=3 "$scratch/etcdctl" --cacert etcd/ca.crt "$@"; }
            own="--cert apiserver-etcd-client.crt --key apiserver-etcd-client.key"
            {
                ask $own --command-timeout 30s --endpoints https://127.0.0.10:2379 put greeting hello
                ask --command-timeout 300ms --endpoints https://127.0.0.11:2379 put greeting bye || echo refused
                ask $own --command-timeout 30s --endpoints https://127.0.0.12:2379 get greeting
            } >"$scratch/answers"
            """#
        try Files.writeAtomically(before.utf8, to: "\(place)/before")
        try Files.writeAtomically(after.utf8, to: "\(place)/after")
        let result = try await BuiltTool.run(
            Self.withSystemd,
            ["bash", "-c", Self.script, "bash", place, "tern-controllers.target", "/home/somebody"]
        )
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.errors)") }
        try #require(result.status == 0, "\(result.errors)")
        #expect(try Files.readText("\(place)/answers") == "OK\nrefused\ngreeting\nhello\n")
    }
}
