import TestSupport
import Testing

/// `links: netns`, as an unprivileged user.
@Suite struct NetworkNamespaceTests {
    private func run(
        _ script: String,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        let prelude = #"""
            unshare --user --map-root-user --net true || exit 77
            trap 'tern down --all -v >/dev/null' EXIT
            cluster 'members: 3' 'links: netns' \
                'store: {flags: {heartbeat-interval: 50, election-timeout: 500, snapshot-count: 100}}' >lab.yaml
            # Lists the network namespaces that this user's processes are in or hold open.
            namespaces() { { readlink /proc/[0-9]*/{ns/net,fd/*} 2>/dev/null || true; } | grep '^net:' | sort -u; }
            gone() { namespaces >present && ! grep -Ff held present; }
            # hold PID: notes the namespaces of a supervisor, which are the hub and one for each member.
            hold() { { readlink /proc/$1/fd/* || true; } | grep '^net:' | sort -u >held; [ $(wc -l <held) = 4 ] && ! gone >/dev/null; }
            # through N ARGUMENT...: runs ternctl against the Nth member.
            through() { tern exec -- sh -c 'ETCDCTL_ENDPOINTS=$(echo $ETCDCTL_ENDPOINTS | cut -d, -f$0) exec ternctl "$@"' "$@" >out 2>&1; }
            fails() { ! "$@"; }

            """#
        try await TestBed.unprivileged.run(prelude + script, sourceLocation: sourceLocation)
    }

    @Test func `faults drop packets, and a killed supervisor leaves nothing`() async throws {
        try await self.run(
            #"""
            exits 0 up lab.yaml
            ternctl put a 1
            # Adding a qdisc for the first delay would drop the packets of other links.
            [ $(PATH=$PATH:/usr/sbin:/sbin tern exec -- tc qdisc show | grep -c clsact) = 4 ]
            exits 0 exec -- tern exec -- ternctl get a
            tern config lab.yaml >resolved.yaml
            exits 0 up resolved.yaml
            exits 127 exec -- no-such-program
            exits 0 reset n1 n2
            exits 0 blackhole n1
            fails through 1 get a --consistency s --dial-timeout 500ms --command-timeout 500ms
            through 2 get a --consistency s
            exits 0 heal
            through 1 get a --consistency s
            faults=('slow n1 n2 10ms' 'lossy n1 n2 20%' 'lossy @clients n3 1.5% --one-way' 'cut n2 c3' 'cut n1 n3 --one-way' 'isolate n2')
            for fault in "${faults[@]}"; do exits 0 $fault; done
            exits 0 heal --all
            for fault in "${faults[@]}" 'pause n3'; do exits 0 $fault; done
            hold $(supervisor)
            kill -9 $(supervisor)
            await gone
            """#
        )
    }

    @Test func `delays and bandwidth limits reach clients, and add to those of zones`() async throws
    {
        try await self.run(
            #"""
            # lasts MILLISECONDS COMMAND...: the command succeeds, and takes at least that long.
            lasts() { local start=$(date +%s%3N); "${@:2}"; (($(date +%s%3N) - start >= $1)); }
            filters() { PATH=$PATH:/usr/sbin:/sbin tern exec -- tc filter show dev "$@" | awk '/mirred/ { n++ } END { print n + 0 }'; }
            echo 'zones: {names: [a, b], roundTrip: 40ms}' >>lab.yaml
            exits 0 up lab.yaml
            exits 0 slow n1 @clients 200ms
            lasts 800 through 1 get a --consistency s --dial-timeout 30s --command-timeout 30s
            exits 0 throttle n2 @clients 50kB/s
            lasts 1000 through 2 put a "$(printf %050000d 0)" --command-timeout 30s
            for fault in 'slow n1 n2 30ms+-10ms' 'lossy n2 n3 20%' 'cut n1 n2'; do
                exits 0 $fault
                exits 0 heal --all
            done
            # A duplicate of one test packet does not stand for another that was lost.
            exits 0 slow n1 n3 200ms --reorder --duplicate
            exits 0 lossy n1 n3 5%
            exits 0 heal --all
            # Of the links of n1, only the one to the other zone still passes the relay.
            [ "$(filters member1 ingress) $(filters hub egress)" = '1 0' ]
            """#
        )
    }

    @Test func `a machine without tc filters refuses delays before the run`() async throws {
        try await self.run(
            #"""
            mkdir broken; printf '#!/bin/sh\necho unknown qdisc >&2; exit 1' >broken/tc; chmod +x broken/*
            PATH=$PWD/broken:$PATH
            experiment 3s '{at: 1s, fault: "throttle n1 n2 1mbit", for: 1s}' >try.yaml
            exits 64 run try.yaml --cluster lab.yaml
            shows act_mirred
            exits 0 doctor
            shows 'warn +netns delays'
            echo 'zones: {names: [a, b], roundTrip: 40ms}' >>lab.yaml
            exits 64 up lab.yaml
            shows act_mirred
            """#
        )
    }

    @Test func `the probes notice sabotage`() async throws {
        try await self.run(
            #"""
            TERN_SABOTAGE=lossy,cut,reset,slow,throttle exits 0 up lab.yaml
            exits 2 slow n1 c1 50ms
            exits 2 throttle n1 c2 1mbit
            exits 2 lossy n1 n2 20%
            shows ' 0 of 500 test packets'
            exits 2 cut n1 n3
            exits 2 reset n2 n3
            # Another fault's drops are not this one's.
            exits 0 isolate n3
            exits 2 lossy n2 n3 20%
            """#
        )
    }

    @Test func `a run holds under loss, and its report names the links`() async throws {
        try await self.run(
            #"""
            experiment 3s '{at: 500ms, fault: "lossy @leader @followers 10%", for: 1s}' >try.yaml
            echo 'sequential: true' >>try.yaml
            exits 64 run try.yaml
            shows 'packet loss needs "links: netns"'
            exits 0 run try.yaml --cluster lab.yaml --out run
            grep -q 'cuts drop packets' run/report.html
            grep -q 'lossy @leader @followers 10%' run/report.html
            """#
        )
    }

    @Test func `settings that namespaces rule out are refused`() async throws {
        try await self.run(
            #"""
            exits 64 up --nodes 16 --links netns
            shows 'at most 15'
            exits 64 up lab.yaml --launcher systemd-user
            shows 'needs the launcher process'
            cluster 'links: netns' 'members: [{name: a, address: 127.0.0.2}]' >own.yaml
            exits 64 up own.yaml
            shows 'remove the address of a'
            for loss in 20 0% 100% 0.05% %; do exits 64 lossy n1 n2 $loss; shows 'lossy A B PERCENT'; done
            mkdir broken; printf '#!/bin/sh\necho denied >&2; exit 1' >broken/unshare; chmod +x broken/*
            PATH=$PWD/broken:$PATH exits 3 up lab.yaml
            shows 'cannot be created .denied.; (run|start the container)'
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"), arguments: ["etcd", "tern"])
    func `operations and disk faults work with TLS and users`(_ store: String) async throws {
        try await self.run(
            "store=\(store)\n" + #"""
                # The notify sockets' paths are too long for a socket address.
                XDG_STATE_HOME=$HOME/$(printf 'long%.0s' {1..25})
                printf 'tls: auto\nusers: auto\n' >>lab.yaml
                exits 0 up lab.yaml --store $store --disk-faults
                ternctl put a kept
                for fault in 'power-loss n1' 'slow-disk n2 50ms' 'kill n3' 'cut n1 @clients --one-way'; do
                    exits 0 $fault --for 1m
                    exits 0 heal --all
                done
                for step in 'restart n1' 'add n4' 'lossy n4 n1 50%' 'remove n4' 'heal --all' 'replace n2' \
                    'isolate n3 --until snapshot' 'add n5' 'backup b.db' 'restore b.db' down 'up lab'; do
                    exits 0 $step
                done
                through 4 get a
                shows kept
                """#
        )
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        .serialized,
        arguments: [
            "lossy n1 n2 20%", "cut n1 n2", "isolate n1", "split n1/n2,n3", "bridge n1", "ring",
            "blackhole n1", "pause n1", "kill n1", "slow-disk n1 forever", "full-disk n1",
            "failed-sync n1", "power-loss n1",
        ]
    )
    func `a run that is killed during a fault leaves nothing`(_ fault: String) async throws {
        try await self.run(
            "fault='\(fault)'\n" + #"""
                experiment 2m "{at: 0s, fault: '$fault', for: 1m}" >try.yaml
                tern run try.yaml --cluster lab.yaml --out run >out 2>&1 &
                await grep -qs ': effective' run/supervisor.log
                hold $(pgrep -P $!)
                kill -9 $!
                await gone
                """#
        )
    }
}
