import TestSupport
import Testing

/// The launchers `systemd` and `systemd-user` on one machine.
@Suite(.serialized) struct SystemdLauncherTests {
    @Test(arguments: [(TestBed.system, "tern"), (.user, "etcd")])
    func `a short run holds and leaves no unit`(_ bed: TestBed, _ store: String) async throws {
        try await bed.run(
            """
            experiment 4s '{at: 0.5s, fault: "kill @leader", for: 0.5s}' \\
                '{at: 2.5s, fault: "pause @any", for: 0.5s}' >short.yaml
            echo 'sequential: true' >>short.yaml
            exits 0 run short.yaml --launcher \(bed.rawValue) --store \(store) --out run
            shows 'rerun .* --launcher \(bed.rawValue)'
            grep -q 'is frozen' run/history.jsonl
            grep -q 'ready to serve client requests' run/logs/n1.log
            clean
            """
        )
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        arguments: [TestBed.system, .user],
        ["tern", "etcd"]
    )
    func `the demo holds`(_ bed: TestBed, _ store: String) async throws {
        try await bed.run("exits 0 run demo --launcher \(bed.rawValue) --store \(store); clean")
    }

    @Test func `a crash on an installed cluster is a violation`() async throws {
        try await TestBed.system.run(
            #"""
            cluster 'members: 3' 'store: {kind: tern}' 'systemd: {restartDelay: 0s}' >lab.yaml
            experiment 4s '{at: 0s, fault: "pause n1", for: 100ms}' >short.yaml
            exits 0 units install lab.yaml
            (await grep -qs '"fault"' run/history.jsonl; systemctl kill --signal=SEGV tern-lab-n3) &
            exits 1 run short.yaml --cluster lab.yaml --yes --out run
            shows 'n3 crashed'
            exits 0 down lab -v --yes
            """#
        )
    }

    @Test func `the outage counts while a signal from outside has stopped the quorum`() async throws
    {
        try await TestBed.system.run(
            #"""
            printf '%s\n' 'apiVersion: tern/v1' 'kind: Experiment' 'cluster: three' 'rate: 20' 'duration: 12s' \
                'seed: 1' 'expectations: {writeOutage: 3s}' >idle.yaml
            (await grep -qs '"name":"load"' run/history.jsonl
                pids=$(grep '"state":"ready"' run/history.jsonl | grep -o '"pid":[0-9]*' | cut -d: -f2 | head -2)
                sleep 1; kill -STOP $pids; sleep 6; kill -CONT $pids) &
            exits 1 run idle.yaml --launcher systemd --store tern --out run
            shows 'A write outage exceeded'
            [ "$(grep '"state":"paused"' run/history.jsonl | grep -c '"external"')" = 2 ]
            """#
        )
    }

    @Test func `installed units work without tern, and outlive its faults`() async throws {
        try await TestBed.system.run(
            #"""
            cluster 'members: 3' 'store: {kind: tern}' \
                'systemd: {restartDelay: 0s, startLimitBurst: 2, startLimitInterval: 1h}' >lab.yaml
            is() { [ "$(systemctl show --value -p "$2" "tern-lab-$1")" = "$3" ]; }
            exits 1 units diff lab.yaml
            exits 0 units install lab.yaml
            exits 0 units diff lab.yaml
            systemctl is-enabled --quiet tern-lab.target

            exits 64 run quick --cluster lab.yaml --yes
            shows 'link faults on an installed cluster'
            exits 0 down --all
            shows 'skipped the installed cluster lab'
            exits 64 pause n1
            shows 'n1 +this machine +tern-lab-n1.service'
            is n1 FreezerState running
            exits 0 pause n1 --yes
            is n1 FreezerState frozen
            exits 0 kill n2 --for 10m
            is n2 MainPID 0
            kill -9 "$(supervisor)"
            await is n1 FreezerState running
            await is n2 ActiveState active

            exits 0 kill n3
            await is n3 ActiveState active
            exits 0 status -v
            shows '^n3 +http.* 1 +[0-9.]+ kB$'
            exits 0 kill n3
            await is n3 ActiveState failed
            await grep -q 'n3 failed: start limit reached' state/tern/clusters/lab/supervisor.log
            exits 0 status
            shows 'n3 last exit: .*start limit'
            exits 0 logs n3
            shows 'Start request repeated too quickly'

            exits 64 down
            exits 64 down lab -v
            shows 'give --yes'
            is n1 ActiveState active
            exits 0 up --nodes 1 --name lab-b --launcher systemd --store tern
            exits 0 units uninstall lab
            is b-n1 ActiveState active
            exits 0 down lab-b -v
            systemctl stop tern-lab.slice
            # The record stays as long as the data does.
            test -f /etc/tern-lab/lab/record.json
            rm -r /etc/tern-lab
            clean
            test -d state/tern/clusters/lab/data/n1
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `restarts by systemd appear in the report`() async throws {
        try await TestBed.system.run(
            #"""
            cluster 'members: 3' 'launcher: systemd' 'store: {kind: tern}' 'systemd: {restart: always,
              restartDelay: 1s, startLimitBurst: 2, startLimitInterval: 1h}' >lab.yaml
            experiment 12s '{at: 1s, fault: "kill n2"}' '{at: 6s, fault: "kill n2"}' >twice.yaml
            exits 2 run twice.yaml --cluster lab.yaml --out run
            shows 'n2 reached the start limit'
            grep -q 'then restart 1 by systemd' run/report.html
            grep -q 'start limit reached after 1 restart' run/report.html
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a killed run leaves no unit`() async throws {
        try await TestBed.user.run(
            #"""
            experiment 10m '{at: 1s, fault: "pause n1", for: 5m}' >long.yaml
            tern run long.yaml --launcher systemd-user --out run >out 2>&1 &
            await grep -qs 'n1 paused' run/supervisor.log
            kill -9 $!
            await clean
            """#
        )
    }
}
