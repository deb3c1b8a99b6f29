import Testing

/// The lab beside files, processes and data that it did not create.
@Suite(.serialized) struct OutsideChangeTests {
    @Test func `a state directory keeps other files, and its cluster keeps its name`() async throws
    {
        try await TestBed.unprivileged.run(
            #"""
            trap 'tern down --all -v' EXIT
            cluster 'members: 1' 'stateDirectory: a' >a.yaml
            cluster 'members: 1' 'stateDirectory: b' >b.yaml
            exits 0 up a.yaml --store tern
            touch a/logs/web.log a/units/web.service
            exits 0 down
            if tern up b.yaml --store tern >out 2>&1; then false; fi
            shows 'already exists in .*/a'
            exits 0 up lab
            exits 0 down -v
            [ "$(find a -type f | sort | xargs)" = 'a/logs/web.log a/units/web.service' ]
            """#
        )
    }

    @Test func `a pause that is lifted between its probes is inconclusive`() async throws {
        try await TestBed.unprivileged.run(
            #"""
            cluster 'members: 1' 'store: {kind: tern}' >lab.yaml
            experiment 6s '{at: 0s, fault: "pause n1"}' >pause.yaml
            (
                await grep -qs '"fault"' run/history.jsonl
                member=$(sed -n 's/.*n1 paused pid //p' run/supervisor.log)
                kill -CONT "$member"; sleep 1.5; kill -STOP "$member"
            ) &
            exits 2 run pause.yaml --cluster lab.yaml --out run
            shows 'n1 served a request'
            """#
        )
    }

    @Test func `a pause ends early if the member is killed and restarted`() async throws {
        try await TestBed.unprivileged.run(
            #"""
            trap 'tern down -v' EXIT
            cluster 'members: 1' 'systemd: {restart: always}' >lab.yaml
            exits 0 up lab.yaml --store tern
            member=$(pgrep -P "$(supervisor)" -x ternd)
            exits 0 pause n1
            kill -9 "$member"
            await ternctl get key
            exits 2 heal
            shows 'ENDED EARLY'
            """#
        )
    }

    @Test func `an upgrade to an etcd without v2 is refused before a member stops`() async throws {
        try await TestBed.unprivileged.run(
            #"""
            trap 'tern down -v' EXIT
            cluster 'members: 1' 'store: {flags: {enable-v2: true}}' >lab.yaml
            exits 0 up lab.yaml --store tern
            eval "$(tern env)"
            member=$(pgrep -P "$(supervisor)" -x ternd)
            await curl -sf --noproxy '*' -X PUT "$ETCDCTL_ENDPOINTS/v2/keys/old" -d value=1
            printf '#!/bin/sh\necho etcd Version: 3.6.0\n' >newer; chmod +x newer
            exits 64 upgrade n1 --store etcd --binary "$PWD/newer" --force
            shows 'API v2 keys'
            kill -0 "$member"
            """#
        )
    }
}
