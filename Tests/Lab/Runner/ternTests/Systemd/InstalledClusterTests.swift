import Platform
import TestSupport
import Testing

/// Changes and repairs of installed clusters.
///
/// `scripts/accept operator` draws many more.
@Suite(.serialized) struct InstalledClusterTests {
    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a drawn sequence of commands and accidents keeps the data`() async throws {
        let result = try await BuiltTool.run(
            "\(BuiltTool.repository())/scripts/acceptance/operator_sequences.py",
            [BuiltTool.path("tern-replan"), ToolLookup.etcd()].map(Files.parent(of:))
                + ["--first=4", "--count=1", "--steps=4"],
            limit: .seconds(600)
        )
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.output)") }
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func `backups follow a link, resume with tern up, and show their failure`() async throws {
        try await TestBed.system.run(
            #"""
            cluster 'members: 1' 'store: {kind: tern}' 'backups: {every: 1s, keepDaily: 2, churnPrefixes: [/a/, /b/]}' >lab.yaml
            home=state/tern/clusters/lab
            mkdir -p $home/tern-backups /srv/safe
            ln -s /srv/safe $home/tern-backups/snapshots
            status_shows() { exits 0 status && shows "$1"; }
            exits 0 units install lab.yaml
            await test -e /srv/safe/latest.db
            exits 0 down lab
            status_shows 'backup timer is stopped'
            exits 0 up lab
            shows 'is up after'
            systemctl is-active tern-lab.backup.timer
            tern exec ternctl put key value
            exits 0 backup @latest --yes
            tern exec ternctl del key
            exits 0 backup @latest
            shows Kept
            status_shows 'lost most of their keys'
            exits 64 restore @latest --yes
            shows 'lacks most keys of .*/backup-0.*[.]db; restore that file'
            exits 0 restore @latest --yes --force

            mount --bind -o ro /srv/safe /srv/safe
            kill -9 "$(supervisor)"
            await status_shows 'last backup failed'
            umount --lazy /srv/safe

            exits 0 units uninstall lab
            tail -n 1 $home/steps.jsonl | grep -q stopAll
            rm -r $home/data/n1
            exits 3 up lab
            shows 'the data of n1 is missing'
            exits 0 restore @latest --yes
            exits 64 down lab -v
            exits 0 down lab -v --yes
            ls -d $home/data/n1.old-*/member
            """#
        )
    }

    @Test func `a changed file risks neither the quorum, the data nor the release`() async throws {
        try await TestBed.system.run(
            #"""
            file() { cluster 'systemd: {restartDelay: 0s}' "store: {binary: /srv/etcd, flags: {$1}}" \
                "members: [{name: n1${2:-}}, {name: n2}, {name: n3}]" >lab.yaml; }
            pids() { systemctl show --value -p MainPID tern-lab-n{1,2,3} | grep .; }
            cp "$TERN_ETCD" /srv/etcd
            file ''
            exits 0 units install lab.yaml
            pids >before

            file '' ', dataDirectory: /srv/elsewhere'
            exits 64 units install lab.yaml
            shows 'n1 has its data in'
            file 'heartbeat-interval: 5000'
            exits 3 units install lab.yaml
            shows 'It serves with its old settings again'
            systemctl is-active tern-lab-n{1,2,3} | uniq | diff - <(echo active)
            if grep heartbeat-interval /etc/systemd/system/tern-lab-n*; then false; fi
            file ''
            exits 0 units install lab.yaml
            [ "$(pids | grep -cxFf before)" = 2 ]

            pids >before
            cp --remove-destination "$(command -v ternd)" /srv/etcd
            file 'snapshot-count: 7'
            exits 0 units install lab.yaml
            shows 'n1 changes its release at its next start'
            pids | diff before -
            rm /srv/etcd
            exits 0 status
            shows 'n1 could not start again'
            """#
        )
    }

    @Test func `the lab notices what others did to the units`() async throws {
        try await TestBed.system.run(
            #"""
            file() { cluster 'members: 1' "store: {kind: tern, flags: {snapshot-count: $1}}" >lab.yaml; }
            units=/etc/systemd/system
            file 7
            exits 0 units install lab.yaml
            sleep 1
            touch $units/tern-lab-n1.service
            exits 0 up lab
            [[ $(tern status) != *'old settings'* ]]

            # Release 0.4.0 kept no copy of the file with which a member had started.
            file 8
            exits 0 units install lab.yaml
            rm -r /run/tern-lab.started
            exits 0 status
            shows 'n1 runs with its old settings'

            # A supervisor that exits holds its lock for a while.
            kill -9 "$(supervisor)"
            flock state/tern/clusters/lab/supervisor.lock sh -c 'touch held; sleep 3' &
            await test -e held
            exits 0 status

            systemctl disable tern-lab.target
            exits 64 remove n1 --yes
            shows 'enabled the units'
            """#
        )
    }

    @Test func `a file can take the members up by one minor version`() async throws {
        try await TestBed.system.run(
            #"""
            release() {
                printf '#!/bin/sh\n[ "$1" != --version ] || exec echo "etcd Version: %s.0"\nexec /srv/etcd "$@"\n' \
                    $1 >/srv/etcd-$1
                chmod +x /srv/etcd-$1
                cluster 'members: 1' "store: {binary: /srv/etcd-$1}" >lab.yaml
            }
            cp "$TERN_ETCD" /srv/etcd
            minor=$(/srv/etcd --version | sed -n 's/^etcd Version: 3[.]\([0-9]*\).*/\1/p')
            next=3.$((minor + 1)) later=3.$((minor + 2))
            cluster 'members: 1' 'store: {binary: /srv/etcd}' >lab.yaml
            exits 0 units install lab.yaml
            release $later
            exits 64 units install lab.yaml
            shows "the file asks for $later"
            release 3.$((minor - 1))
            exits 64 units install lab.yaml
            [ $minor -ge 6 ] || shows 'cannot go back'
            release $next
            exits 0 units install lab.yaml
            grep -q /srv/etcd-$next /etc/systemd/system/tern-lab-n1.service
            release $later
            exits 64 units install lab.yaml
            """#
        )
    }

    @Test func `no start brings a release that needs a snapshot, or that is too far ahead`()
        async throws
    {
        try await TestBed.system.run(
            #"""
            release() {
                printf '#!/bin/sh\n[ "$1" != --version ] || exec echo "etcd Version: %s.0"\nexec /srv/etcd "$@"\n' $1 >$2
                chmod +x $2
            }
            # The running program must not contradict the release that its script claims.
            LC_ALL=C sed 's/etcd Version: /etcd Release: /' "$TERN_ETCD" >/srv/etcd
            chmod +x /srv/etcd
            cp "$TERN_ETCD" /srv/package
            cluster 'members: 1' 'store: {binary: /srv/package}' >lab.yaml
            exits 0 units install lab.yaml
            rm /srv/package
            release 3.9 /srv/package
            exits 3 restart n1
            shows 'n1 would start on version 3.9'
            exits 0 down lab -v --yes

            for version in 3.6 3.7; do
                release $version /srv/etcd-$version
                cluster 'members: 1' "store: {binary: /srv/etcd-$version}" >lab.yaml
                exits 0 units install lab.yaml
            done
            exits 0 units install lab.yaml
            grep -q /srv/etcd-3.6 /etc/systemd/system/tern-lab-n1.service
            # While it runs, the member reports its true release.
            systemctl stop tern-lab-n1
            tern status lab >out 2>&1 || true
            shows 'n1 is not yet on /srv/etcd-3.7; upgrade it with tern restart n1'
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `an installation copies a replaced program, unless it could not join`() async throws {
        try await TestBed.hosts.run(
            #"""
            build() {
                printf '#!/bin/sh\n[ "$1" != --version ] || exec echo "etcd Version: %s"\nexec /opt/etcd "$@"\n' "$1" >store
                chmod +x store
            }
            has_copy() { ssh host2 "$(ssh host2 systemctl show -p ExecStart tern-lab-n2 | grep -oP 'path=\K\S+')" --version | grep -q "$1"; }
            on_hosts "cp $TERN_ETCD /opt/etcd"
            build 3.4.23
            hosts 'copyBinary: true' 'store: {kind: etcd, binary: ./store}' >lab.yaml
            exits 0 units install lab.yaml
            processes=$(on_hosts 'pgrep -x etcd' | sort)
            build 3.6.1
            exits 64 units install lab.yaml
            shows 'one minor version at a time'
            exits 0 units install lab
            build 3.4.24
            exits 0 up lab.yaml
            has_copy 3.4.23
            exits 0 units install lab.yaml
            shows 'n2 gets version 3.4.24'
            has_copy 3.4.24
            [ "$(on_hosts 'pgrep -x etcd' | sort)" = "$processes" ]
            build 3.3.9
            exits 64 units install lab.yaml
            exits 0 stop n2
            build 3.5.1
            exits 64 units install lab.yaml
            shows 'the stopped n2'
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a restore leaves out a lost host, and removed hosts take no backups`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts "store: {kind: tern, binary: $(command -v ternd)}" 'backups: {every: 2s}' >lab.yaml
            latest=/var/lib/tern-lab/lab/tern-backups/snapshots/latest.db
            on_hosts 'rm -f /usr/bin/ternctl'
            exits 3 doctor lab.yaml
            shows 'ternctl is missing'
            on_hosts "ln -s $(command -v ternctl) /usr/bin"
            exits 0 units install lab.yaml
            tern exec ternctl put key kept
            await ssh host3 test -e $latest
            # This host answers slowly, once, when its member is gone.
            ssh host3 'cat >/usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl' <<'END'
            #!/bin/sh
            if [ ! -e /var/lib/etcd/member ] && echo "$*" | grep -q 'show.*timer' && mkdir /run/was-slow; then sleep 6; fi 2>/dev/null
            exec /usr/bin/systemctl "$@"
            END
            exits 0 remove n3 --yes
            ssh host3 'test -d /run/was-slow && ! systemctl is-active tern-lab.backup.timer'

            exits 0 backup saved.db --yes
            # The lab still takes n2 for a running member.
            ssh host2 'systemctl kill -s STOP tern-lab-n2; systemctl stop ssh' || true
            has_no_leader() { [[ $(tern status) != *' leads in term'* ]]; }
            await has_no_leader
            exits 3 backup other.db --yes
            shows 'no quorum'
            exits 3 restore saved.db --yes
            shows 'add --force to remove n2'
            exits 0 restore saved.db --yes --force
            [ "$(tern exec ternctl get key --print-value-only)" = kept ]

            # A host without members that answers slowly is not lost.
            ssh host3 'cat >/usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl' <<'END'
            #!/bin/sh
            rm "$0"; ln -s /usr/bin/systemctl "$0"; sleep 6; exec /usr/bin/systemctl "$@"
            END
            exits 0 add n3 --learner
            tern exec ternctl put key after-the-restore
            await ssh host3 grep -q after-the-restore $latest
            """#
        )
    }
}
