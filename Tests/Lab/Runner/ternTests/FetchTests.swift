import Platform
import TestSupport
import Testing

@Suite struct FetchTests {
    /// The releases are scripts that only print a version.
    ///
    /// `release VERSION` adds one to the mirror.
    private static let prelude = #"""
        set -eE -o pipefail
        export XDG_CACHE_HOME=$PWD/cache PATH=$1:/usr/bin:/bin
        trap 'echo "failed in line $LINENO: $BASH_COMMAND"; cat out' ERR
        exits() { local status=0; tern "${@:2}" >out 2>&1 || status=$?; [ $status = "$1" ]; }
        shows() { tr -s ' \n' ' ' <out >line; grep -q -e "$1" line; }
        program() { mkdir -p "$(dirname "$1")"; printf '#!/bin/sh\necho etcd Version: %s\n' "$2" >"$1"; }
        release() {
            local name=etcd-v$1-linux-$(dpkg --print-architecture)
            program "$name/etcd" "$1"; program "$name/etcdctl" "$1"; touch "$name/README.md"
            mkdir -p "mirror/v$1"; tar -czf "mirror/v$1/$name.tar.gz" "$name"
            (cd "mirror/v$1"; sha256sum -- *.gz >SHA256SUMS)
        }

        """#

    private func run(_ script: String) async throws {
        let scratch = try TemporaryDirectory()
        let result = try await BuiltTool.run(
            "/bin/bash",
            ["-c", Self.prelude + script, "bash", Files.parent(of: try BuiltTool.path("tern"))],
            environment: ["HOME": scratch.path],
            directory: scratch.path
        )
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        withExtendedLifetime(scratch) {}
    }

    @Test func `a download is verified, and a copy runs the nearest release`() async throws {
        try await self.run(
            #"""
            for version in 3.8.2 3.8.9 3.9.0 3.8.5; do release $version; done
            python3 -u -m http.server --bind 127.0.0.1 --directory mirror 0 >server 2>&1 &
            trap "kill $!" EXIT
            for _ in $(seq 600); do grep -q port server && break; sleep 0.1; done
            mirror=http://127.0.0.1:$(grep -oP 'port \K\d+' server)
            echo altered | tee -a mirror/v3.8.5/*.gz
            exits 3 fetch 3.8.5 --mirror $mirror; shows 'differs from SHA256SUMS'
            exits 3 fetch 3.8.6 --mirror $mirror; shows 404
            [ -z "$(ls -A cache/tern)" ]
            for version in 3.8.2 3.8.9 3.9.0; do exits 0 fetch $version --mirror $mirror; done
            [ "$(ls cache/tern/etcd-3.8.2/usr/bin | xargs)" = 'etcd etcdctl' ]
            printf 'apiVersion: tern/v1\nkind: Cluster\nname: c\nmembers: 1\nstore: {release: "3.8.30"}\n' >c.yaml
            exits 0 run quick --no-faults -c c.yaml --dry-run; shows 'runs etcd 3.8.30, but this copy runs etcd 3.8.9'
            exits 0 run quick --no-faults -c c.yaml --dry-run --store etcd@3.8.2; shows 'this copy runs etcd 3.8.2'
            exits 64 run quick --dry-run --store etcd@3.8.5; shows 'tern fetch 3.8.5'
            exits 0 run assess -c c.yaml --dry-run --upgrade-to 3.9
            exits 64 run assess --store etcd@3.9.0 --dry-run --upgrade-to 3.8.2; shows 'cannot go from etcd 3.9.0'
            exits 0 run assess --store tern --flag compat-version=3.7 --dry-run --upgrade-to 3.8.2
            """#
        )
    }

    @Test func `a pre-release and an image's tag name a release`() async throws {
        try await self.run(
            #"""
            for version in 3.8.0-rc.3 3.8.0; do release $version; done
            for name in 3.8.0-rc.3 3.8.0-0; do exits 0 fetch $name --mirror "file://$PWD/mirror"; done
            tern import --command etcd --release 3.8.30-0 >c.yaml 2>out
            plan='run quick --no-faults -c c.yaml --dry-run --store'
            exits 0 $plan etcd@3.8.0-rc.3; shows 'runs etcd 3.8.30, but this copy runs etcd 3.8.0-rc.3'
            exits 0 $plan etcd@3.8.0-0; shows 'this copy runs etcd 3.8.0[^-]'
            exits 64 $plan etcd@3.8.0-rc.4; shows 'tern fetch 3.8.0-rc.4'
            """#
        )
    }

    @Test(arguments: [
        "ln -s /opt/kv/3.8/etcd usr/local/bin/etcd",
        "ln -s 3.8 opt/kv/current; ln -s ../../../opt/kv/current/etcd usr/local/bin/etcd",
        "mv opt/kv/3.8/etcd opt/server; ln -s /opt/server usr/local/bin/etcd",
        "ln opt/kv/3.8/etcd usr/local/bin/etcd",
    ])
    func `a link in an image leads to its program`(_ link: String) async throws {
        try await self.run(
            #"""
            program opt/kv/3.8/etcd 3.8.7; program opt/old/bin/etcd 3.8.1
            mkdir -p usr/local/bin; ln -s etcdctl usr/local/bin/etcdctl
            \#(link)
            tar -cf 1.tar opt usr; echo '[{"Layers": ["1.tar"]}]' >manifest.json
            tar -cf image.tar 1.tar manifest.json
            exits 0 fetch 3.8.7 --image image.tar
            """#
        )
    }

    @Test func `an image gives its programs, and no file outside it`() async throws {
        try await self.run(
            #"""
            program one/usr/local/bin/etcd 3.8.1
            program two/usr/local/bin/etcd-3.8.7 3.8.7
            ln -s /usr/local/bin/etcd-3.8.7 two/usr/local/bin/etcd
            ln -s /bin/sh two/usr/local/bin/etcdctl
            mkdir image; tar -cf image/1.tar -C one usr; tar -czf image/2.tar -C two usr
            echo '[{"Layers": ["1.tar", "2.tar"]}]' >image/manifest.json
            tar -cf image.tar -C image .
            exits 64 fetch 3.8.1 --image image.tar; shows 'it has version 3.8.7'
            exits 0 fetch --image image.tar
            [ "$(ls cache/tern/etcd-3.8.7/usr/bin)" = etcd ]
            exits 64 fetch --image image/1.tar; shows 'not a saved image'
            """#
        )
    }
}
