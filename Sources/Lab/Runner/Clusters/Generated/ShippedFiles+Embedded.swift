// swift-format-ignore-file
// Written by scripts/generate from clusters/: change those.

extension ShippedFiles {
    static let embedded: KeyValuePairs<String, String> = [
"control-plane.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three members under two kube-apiservers and a controller-manager. scripts/prepare kubernetes gets the executables.
#     tern up control-plane
#     tern exec -- kubectl get namespaces
apiVersion: tern/v1
kind: Cluster
name: control-plane
members: 3
store:
  terndFlags: {redirect-without-leader: true}
kubernetes:
  topology: external
  # The default of five minutes is longer than a run.
  apiserverFlags: {etcd-compaction-interval: 20s}

"""##,
"controllers.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three hosts of a Kubernetes control plane, with TLS for clients and peers. The addresses are
# examples, so tern up refuses this file: copy it and enter your own hosts, or only render its units.
#     tern units render clusters/controllers.yaml --out units/controllers
apiVersion: tern/v1
kind: Cluster
name: controllers
token: kubernetes-control-plane
scheme: https

store:
  kind: etcd
  binary: /usr/local/bin/etcd
  flags:
    cert-file: /etc/etcd/pki/server.crt
    key-file: /etc/etcd/pki/server.key
    trusted-ca-file: /etc/etcd/pki/ca.crt
    client-cert-auth: true
    peer-cert-file: /etc/etcd/pki/peer.crt
    peer-key-file: /etc/etcd/pki/peer.key
    peer-trusted-ca-file: /etc/etcd/pki/ca.crt
    peer-client-cert-auth: true
    auto-compaction-retention: 8
    quota-backend-bytes: 8589934592

members:
  - name: controller-0
    host: controller-0
    address: 192.0.2.10
  - name: controller-1
    host: controller-1
    address: 192.0.2.11
  - name: controller-2
    host: controller-2
    address: 192.0.2.12

systemd:
  user: etcd
  group: etcd

"""##,
"experiments/app-failover.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# For a program that elects a leader or holds a lock. Its holder is paused, cut off and killed. Then all
# instances are paused, and the next holder too, so that a standby must have recovered. Last, the store
# loses its leader. With --election, each fault on the program outlasts its lease.
#     tern run app-failover --election /my/leader -- ./my-service
apiVersion: tern/v1
kind: Experiment
description: Your program while its holder is paused, cut off and killed.
cluster: three
rate: 50
clients: 3
duration: 37s
program:
  instances: 3
sequential: true
schedule:
  - {at: 2s, fault: "pause @holder", for: lease}
  - {at: 8s, fault: "isolate @holder", for: lease}
  - {at: 14s, fault: "kill @holder", for: lease}
  - {at: 20s, fault: "pause @apps", for: lease}
  - {at: 26s, fault: "pause @holder", for: lease}
  - {at: 32s, fault: "kill @leader", for: 3s}
expectations:
  linearizable: true
  lostAcks: 0
  exclusive: true

"""##,
"experiments/app-recovery.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# For any program that uses etcd, and for test suites. The program's connections are reset, and then
# go silent. Its watches fall behind a compaction, and leases of up to 8 s expire. Then all members
# restart, and a backup is restored.
#     tern run app-recovery --ready watching -- python3 examples/recovery/service.py
apiVersion: tern/v1
kind: Experiment
description: Your program under the events that break clients.
cluster: three
rate: 50
clients: 3
duration: 80s
program: {instances: 1}
schedule:
  - {at: 2s, fault: "backup backup.db"}
  - {at: 4s, fault: "reset @clients @all"}
  - {at: 7s, fault: "blackhole @apps", for: 3s}
  - {at: 22s, fault: "blackhole @apps", for: 12s}
  - {at: 30s, fault: "compact"}
  - {at: 46s, fault: "kill @all", for: 3s}
  - {at: 66s, fault: "restore backup.db --bump-revision 1000000 --mark-compacted"}
expectations:
  convergesWithin: 10s

"""##,
"experiments/append.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Transactions read lists and append to them, under the faults of the demo. Each commits only if its
# keys are unchanged, so they are expected to be strictly serializable.
#     tern run append
apiVersion: tern/v1
kind: Experiment
description: Transactions on lists under the demo's faults.
cluster: three
workload:
  kind: append
  keys: 12
rate: 300
clients: 6
duration: 45s
schedule:
  - {at: 4s, fault: "kill @leader", for: 4s}
  - {at: 13s, fault: "cut n1 n2", for: 6s}
  - {at: 23s, fault: "isolate @leader", for: 6s}
  - {at: 34s, fault: "pause @leader", for: 1.3s}
expectations:
  isolation: strict
  lostAcks: 0
  newLeaderWithin: 8s
  writeOutage: 10s

"""##,
"experiments/assess.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# The failures and the maintenance that a cluster meets, one after the other.
# The schedule is fitted to the cluster's zones and election timeout, and each step waits for the recovery.
#     tern run assess --cluster prod.yaml --data backup.db
apiVersion: tern/v1
kind: Experiment
description: Answers and advice for a copy of your cluster.
cluster: three
workload:
  kind: register
  keys: 32
  weights: {read: 1, write: 1, cas: 0, cas-revision: 0, list: 0, delete: 0, txn: 0}
rate: 50
clients: 54
duration: 7m
schedule: assessment

"""##,
"experiments/catch-up.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Watches stay open on members that fall behind and catch up, from the log and by snapshot. Unlike
# snapshots, it has no progress requests or compactions, with which older releases of etcd fail first.
#     tern run catch-up
apiVersion: tern/v1
kind: Experiment
description: Watches on members that fall behind and catch up.
cluster: short-log
workload:
  kind: watch
  keys: 12
  weights: {progress: 0, compact: 0}
rate: 200
clients: 6
# Some bugs need a store without other requests.
canary: false
duration: 35s
schedule:
  - {at: 2s, fault: "pause @any", for: 1s}
  - {at: 4s, fault: "isolate @leader", for: 3s}
  - {at: 11s, fault: "isolate @any --until snapshot"}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

"""##,
"experiments/clocks.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Short leases while the members' clocks jump and drift, beside partitions, pauses and kills. A lease may
# expire early only by the time that a clock has gained.
#     tern run clocks
apiVersion: tern/v1
kind: Experiment
description: Leases while clocks jump and drift.
cluster: three
workload:
  kind: lease
  ttl: 2
rate: 150
clients: 6
duration: 1m
nemesis:
  weights: {clock: 6, isolate: 2, kill: 1, pause: 1}
  interval: 1s..4s
  duration: 2s..6s
  durations:
    pause: 200ms..1.4s
expectations:
  linearizable: true
  watch: true
  lease: true
  lostAcks: 0

"""##,
"experiments/control-plane-restore.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A restore under running apiservers leaves their caches stale, so this run is Violated.
# It holds with: restore backup.db --bump-revision 1000000 --mark-compacted
#     tern run control-plane-restore
apiVersion: tern/v1
kind: Experiment
cluster: control-plane
workload: {kind: api}
description: >-
  After a restore without a revision bump, the apiservers' caches keep objects that the backup lacks.
  Restore with --bump-revision and --mark-compacted, or restart every apiserver.
rate: 30
clients: 12
clientTimeout: 5s
duration: 70s
schedule:
  # kube-apiserver 1.34 panics after the restore of a backup from before its first compaction.
  - {at: 22s, fault: "backup backup.db"}
  - {at: 35s, fault: "restore backup.db"}

"""##,
"experiments/control-plane.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# The Kubernetes API while the etcd leader is isolated for longer than the controller-manager's lease.
# There are enough clients for requests to keep coming while others time out.
#     tern run control-plane --vary store=etcd,tern
apiVersion: tern/v1
kind: Experiment
description: The Kubernetes API while the etcd leader is isolated.
cluster: control-plane
workload: {kind: api}
rate: 16
clients: 84
clientTimeout: 5s
duration: 55s
schedule:
  - {at: 8s, fault: "isolate @leader", for: 35s}

"""##,
"experiments/corrupt.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Flipped bits and truncations in the WAL, the backend and the snapshots of one member at a time.
# Keys are rewritten seldom and listed often, so that clients read a damaged value if it is served.
# etcd has no checksums in its backend, and violates this experiment for some seeds.
#     tern run corrupt
apiVersion: tern/v1
kind: Experiment
description: Damaged files on one member at a time.
cluster: short-log
workload:
  kind: register
  keys: 200
  valueSize: 256
  weights: {read: 6, write: 2, list: 2, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 100
duration: 90s
nemesis:
  weights: {corrupt: 2, compact: 1}
  interval: 4s..7s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/crash-points.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Members are killed in the middle of writing the WAL, applying entries, committing, compacting,
# defragmenting and taking snapshots. It is also worth running with --cluster one.
#     tern run crash-points
apiVersion: tern/v1
kind: Experiment
description: Kills in the middle of writes, compactions and snapshots.
cluster: three
flags:
  snapshot-count: [50, 200]
  backend-batch-interval: [10ms, 100ms, 100ms, 2s]
  experimental-compaction-batch-limit: [10, 1000]
workload:
  kind: register
  keys: 16
rate: 300
clients: 6
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {kill: 8, pause: 1}
  crashPoints: ["@wal", "@apply", "@backend", "@compaction", "@defrag", "@snapshot"]
  interval: 2s..4s
  duration: 200ms..1s
  quiet: 3s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/demo.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Half a minute with three members: the leader is killed, a link is cut, the leader is isolated,
# and a member is paused. etcd is expected to tolerate all four faults.
#     tern run demo
apiVersion: tern/v1
kind: Experiment
description: A kill, a cut link, a partition and a pause.
cluster: three
workload:
  kind: register
  keys: 12
rate: 300
clients: 6
duration: 25s
schedule:
  - {at: 2s, fault: "kill @leader", for: 3s}
  - {at: 8s, fault: "cut n1 n2", for: 3s}
  - {at: 13s, fault: "isolate @leader", for: 4s}
  - {at: 21s, fault: "pause @leader", for: 1.3s}
expectations:
  linearizable: true
  lostAcks: 0
  newLeaderWithin: 8s
  writeOutage: 10s

"""##,
"experiments/disaster.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Two restores from a backup. The first reuses revisions, so watchers can miss it silently. The second
# follows the loss of the quorum, and bumps the revision as Kubernetes needs.
#     tern run disaster
apiVersion: tern/v1
kind: Experiment
description: Two restores from a backup.
cluster: three
workload:
  kind: watch
  keys: 12
rate: 200
clients: 6
duration: 40s
schedule:
  - {at: 3s, fault: "kill @any", for: 2s}
  - {at: 4s, fault: "backup first.db"}
  - {at: 9s, fault: "isolate @leader", for: 3s}
  - {at: 11s, fault: "restore first.db"}
  - {at: 20s, fault: "backup second.db"}
  - {at: 24s, fault: "kill @majority", for: 4s}
  - {at: 26s, fault: "restore second.db --bump-revision 1000000 --mark-compacted"}
  - {at: 34s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

"""##,
"experiments/disks.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Slow, hanging, full and failing disks, on one member at a time, beside partitions.
#     tern run disks
apiVersion: tern/v1
kind: Experiment
description: Slow, full and failing disks.
cluster: three
workload:
  kind: register
  keys: 16
rate: 300
clients: 9
duration: 1m
nemesis:
  weights: {slow-disk: 3, full-disk: 2, failed-sync: 2, isolate: 1}
  interval: 2s..5s
  duration: 1s..6s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/endpoint.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# An isolated member leaves the apiserver on its node running but useless. The health check of the
# load balancer decides for how long requests still go there. The controller-manager is on another node.
#     tern run endpoint --vary endpoint-check=tcp,readyz --vary store=etcd,tern
apiVersion: tern/v1
kind: Experiment
description: The apiservers' load balancer while a member is isolated.
cluster: stacked
workload: {kind: api}
rate: 4
clients: 21
clientTimeout: 5s
duration: 50s
schedule:
  - {at: 5s, fault: "isolate n3", for: 35s}

"""##,
"experiments/everything.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Process, link, disk and clock faults, crash points and cluster operations, two at a time, with store
# flags that vary by seed. For five members, add --cluster netns-five.
#     tern run everything
apiVersion: tern/v1
kind: Experiment
description: A broad mix of faults and cluster operations.
cluster: netns
flags:
  snapshot-count: [50, 500, 10000]
  backend-batch-interval: [10ms, 100ms, 2s]
workload:
  kind: kubernetes
  keys: 20
rate: 150
clients: 6
duration: 3m
nemesis:
  weights: {
    kill: 6, pause: 3, stop: 1, restart: 1,
    cut: 2, isolate: 2, split: 1, bridge: 1, lossy: 3,
    slow-disk: 2, full-disk: 2, failed-sync: 2, power-loss: 4,
    clock: 3,
    add: 1, promote: 2, remove: 2, replace: 1, move-leader: 1, compact: 1, defrag: 1, backup: 1}
  crashPoints: [none, none, "@wal", "@apply", "@backend", "@compaction", "@defrag", "@snapshot"]
  interval: 2s..5s
  duration: 1s..5s
  quiet: 10s
expectations:
  linearizable: true
  watch: true
  lostAcks: 0

"""##,
"experiments/failover.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# The leader is lost in five ways. The faults outlast an election with a timeout of up to 2,500 ms.
# The partition comes last, because its heal can cause another election.
#     tern run failover --repeat 20
apiVersion: tern/v1
kind: Experiment
description: Failover times after five ways to lose the leader.
cluster: three
workload:
  kind: register
  keys: 32
  weights: {read: 1, write: 1, cas: 0, cas-revision: 0, list: 0, delete: 0, txn: 0}
rate: 60
duration: 33s
schedule:
  - {at: 1s, fault: "kill @leader", for: 5s}
  - {at: 8s, fault: "stop @leader", for: 2s}
  - {at: 12s, fault: "pause @leader", for: 5s}
  - {at: 19s, fault: "power-loss @leader", for: 5s}
  - {at: 26s, fault: "isolate @leader", for: 5s}
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/incidents.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# An expired certificate, a reverted disk, a lost quorum and a full quota, each with its recovery.
#     tern run incidents
apiVersion: tern/v1
kind: Experiment
description: Four common incidents and their recoveries.
cluster: secure
flags: {quota-backend-bytes: 16000000}
workload: {kind: kubernetes}
rate: 40
duration: 25s
sequential: true
schedule:
  - {at: 2s, fault: "rotate-cert @all"}
  - {at: 4s, fault: "expire-cert @leader", for: 5s}
  - {at: 11s, fault: "old-disk n2"}
  - {at: 14s, fault: "kill n2 n3"}
  - {at: 17s, fault: "force-new-cluster n1"}
  # Last, since a member that joins later would replay its writes and reach the quota again.
  - {at: 20s, fault: "full-quota", for: 3s}

"""##,
"experiments/kill-heavy.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Five minutes of kills and restarts, about one a second. The leader is killed as often as any member.
#     tern run kill-heavy --seed 1
apiVersion: tern/v1
kind: Experiment
description: About one kill a second, for five minutes.
cluster: three
workload:
  kind: register
  keys: 20
rate: 300
clients: 9
duration: 5m
nemesis:
  weights: {kill: 1}
  interval: 500ms..1500ms
  duration: 50ms..600ms
  overlap: 1
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/kills-partitions-pauses-five.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Five members for five minutes: randomly generated kills, partitions and pauses, up to three at a
# time, so that the quorum depends on a single member.
#     tern run kills-partitions-pauses-five --seed 1
apiVersion: tern/v1
kind: Experiment
description: Overlapping faults on five members.
cluster: five
workload:
  kind: register
  keys: 20
rate: 200
clients: 10
duration: 5m
nemesis:
  weights: {kill: 4, pause: 4, cut: 3, isolate: 3, split: 3, bridge: 1, slow: 2}
  interval: 2s..6s
  duration: 2s..8s
  durations:
    pause: 200ms..1.4s
  overlap: 3
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/kills-partitions-pauses.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Five minutes of randomly generated, overlapping kills, partitions and pauses. Pauses stay below
# 1.5 s to avoid etcd's known stale read after a pause (etcd issue 20418).
#     tern run kills-partitions-pauses --seed 1
apiVersion: tern/v1
kind: Experiment
description: Five minutes of overlapping faults.
cluster: three
workload:
  kind: register
  keys: 20
rate: 200
clients: 9
duration: 5m
nemesis:
  weights: {kill: 4, pause: 4, cut: 3, isolate: 3, split: 3, bridge: 1, slow: 2}
  interval: 2s..6s
  duration: 2s..8s
  durations:
    pause: 200ms..1.4s
  overlap: 2
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/kubernetes.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of a Kubernetes API server's workload, with kills and partitions: guarded creates, updates
# and deletes, paginated lists at one revision, and watches that start from a list's revision.
#     tern run kubernetes
apiVersion: tern/v1
kind: Experiment
description: kube-apiserver's requests under faults.
cluster: three
workload:
  kind: kubernetes
  keys: 30
  valueSize: 200
  pageSize: 7
rate: 250
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 1, slow: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/lease.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of short-lived leases with attached keys, with kills and partitions. Leases are kept alive
# for a while, left to expire or revoked, and all are used again after they end.
#     tern run lease
apiVersion: tern/v1
kind: Experiment
description: Short leases under kills and partitions.
cluster: three
workload:
  kind: lease
  ttl: 2
rate: 150
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  watch: true
  lease: true
  lostAcks: 0

"""##,
"experiments/lock.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of clients that compete for two locks and two elections, with kills, partitions and pauses.
# Holders write under a fencing condition. Some keep writing until after their lease has expired.
#     tern run lock
apiVersion: tern/v1
kind: Experiment
description: Locks and elections under faults.
cluster: three
workload:
  kind: lock
  keys: 4
  ttl: 2
rate: 300
clients: 9
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 2}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  lease: true
  lostAcks: 0

"""##,
"experiments/long-pauses.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Two minutes of pauses of at least three seconds. After a pause, etcd may serve a stale linearizable
# read (etcd issue 20418). The verdict is then Violated (exit code 1), with that read as the witness.
#     tern run long-pauses
apiVersion: tern/v1
kind: Experiment
description: Long pauses, after which a read may be stale.
cluster: three
workload:
  kind: register
  keys: 8
  weights: {read: 60}
rate: 300
clients: 12
duration: 2m
nemesis:
  weights: {pause: 1}
  interval: 5s..9s
  duration: 3s..6s
  overlap: 1
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/lossy.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Links that lose 5% to 50% of their packets, partitions that drop all of them, and kills.
#     tern run lossy
apiVersion: tern/v1
kind: Experiment
description: Links that lose packets.
cluster: netns
workload:
  kind: register
  keys: 16
rate: 300
clients: 9
duration: 1m
nemesis:
  weights: {lossy: 6, cut: 1, isolate: 1, kill: 1}
  interval: 2s..5s
  duration: 2s..8s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/maintenance.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Compactions, defragmentations, leader transfers and backups at random, with kills and partitions.
#     tern run maintenance
apiVersion: tern/v1
kind: Experiment
description: Compaction, defragmentation and backups under faults.
cluster: three
workload:
  kind: watch
  keys: 12
rate: 200
clients: 6
duration: 45s
nemesis:
  weights: {compact: 3, defrag: 3, move-leader: 2, backup: 1, kill: 2, isolate: 1, cut: 1}
  interval: 1s..3s
  duration: 1s..3s
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

"""##,
"experiments/membership.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Members are added, promoted, removed and replaced, while others are killed and partitioned.
# Each operation waits until the cluster can afford it.
#     tern run membership
apiVersion: tern/v1
kind: Experiment
description: Members join and leave under faults.
cluster: three
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 60s
schedule:
  - {at: 2s, fault: "add n4 --learner"}
  - {at: 7s, fault: "kill @leader", for: 2s}
  - {at: 8s, fault: "promote n4"}
  - {at: 14s, fault: "isolate @any", for: 3s}
  - {at: 15s, fault: "remove @leader"}
  - {at: 24s, fault: "kill @any", for: 2s}
  - {at: 25s, fault: "replace @leader"}
  - {at: 33s, fault: "cut @any @any", for: 3s}
  - {at: 34s, fault: "replace @any"}
  - {at: 50s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/mixed.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# etcd and ternd in one cluster: each leads in turn, is killed and partitioned, and sends the other a
# snapshot. One member goes from ternd to etcd and back.
#     tern run mixed
apiVersion: tern/v1
kind: Experiment
description: etcd and ternd in one cluster.
cluster: mixed
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 55s
schedule:
  - {at: 2s, fault: "move-leader n1"}
  - {at: 3s, fault: "isolate n2 --until snapshot"}
  - {at: 12s, fault: "kill @leader", for: 2s}
  - {at: 16s, fault: "move-leader n3"}
  - {at: 17s, fault: "isolate n1 --until snapshot"}
  - {at: 28s, fault: "kill @leader", for: 2s}
  - {at: 29s, fault: "upgrade n2 --store etcd"}
  - {at: 36s, fault: "isolate @leader", for: 3s}
  - {at: 37s, fault: "upgrade n2 --store tern"}
  - {at: 46s, fault: "kill @any", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/power.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Power losses of one member and of all, some while a disk is slow. Each discards the data that was not
# synced, so etcd with --unsafe-no-fsync loses acknowledged writes or cannot restart.
#     tern run power
apiVersion: tern/v1
kind: Experiment
description: Power losses of one member and of all.
cluster: three
workload:
  kind: register
  keys: 16
rate: 300
clients: 9
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {power-loss: 3, slow-disk: 1}
  interval: 2s..4s
  duration: 500ms..3s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/quick.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# About ten seconds: the leader is killed, then the next leader is isolated.
#     tern run quick
apiVersion: tern/v1
kind: Experiment
description: The leader is killed, and the next one is isolated.
cluster: three
workload:
  kind: register
  keys: 8
rate: 200
clients: 6
duration: 9s
schedule:
  - {at: 1s, fault: "kill @leader", for: 2s}
  - {at: 5s, fault: "isolate @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/serializable-minority.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Shows that the checker detects stale reads. Reads are serializable, n1 is partitioned, and half of
# the clients stay on it while the others write through the majority. Reads from n1 are stale, as
# etcd documents, so the expectation "linearizable" must fail with two operations as the witness.
# The partition starts immediately, because the load stops at the first stale read, and one soon
# occurs even without a partition.
#     tern run serializable-minority
apiVersion: tern/v1
kind: Experiment
description: Stale reads on purpose, to show a violation.
cluster: three
workload:
  kind: register
  keys: 4
  reads: serializable
rate: 200
clients: 6
clientPinning: [n1, n2]
duration: 10s
schedule:
  - {at: 0s, fault: "split n1/n2,n3", for: 5s}
expectations:
  linearizable: true

"""##,
"experiments/snapshots.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Followers and leaders fall so far behind that they can catch up only by snapshot, while other members
# are killed and links are cut. The pause is for etcd, which keeps its log for 30 s after it has sent one.
#     tern run snapshots
apiVersion: tern/v1
kind: Experiment
description: Members that can catch up only by snapshot.
cluster: short-log
workload:
  kind: watch
  keys: 12
rate: 200
clients: 6
duration: 80s
schedule:
  - {at: 2s, fault: "isolate @any --until snapshot"}
  - {at: 11s, fault: "kill @leader", for: 2s}
  - {at: 15s, fault: "isolate @leader --until snapshot"}
  - {at: 17s, fault: "kill @any", for: 1s}
  - {at: 57s, fault: "cut @any @any", for: 3s}
  - {at: 58s, fault: "isolate @any --until snapshot"}
  - {at: 73s, fault: "kill @all", for: 1s}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true

"""##,
"experiments/stalls.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# Short leases are kept alive while members stall for longer than their TTL: disks hang and processes
# pause. A leader that wakes up must not revoke a lease that its successor has renewed.
#     tern run stalls
apiVersion: tern/v1
kind: Experiment
description: Leases while disks hang and members pause.
cluster: three
workload:
  kind: lease
  ttl: 3
  # A lease is abandoned after about seven renewals, so rare renewals let it outlast a stall.
  weights: {grant: 2, revoke: 0, keep-alive: 9}
rate: 150
clients: 9
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {slow-disk: 5, pause: 1}
  interval: 1s..2s
  duration: 5s..8s
  overlap: 1
expectations:
  linearizable: true
  lease: true
  lostAcks: 0

"""##,
"experiments/transactions.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of multi-key and nested transactions, compactions, and reads at past, compacted and future
# revisions, with kills, partitions and pauses.
#     tern run transactions
#
# etcd 3.4.23 and 3.5.16 violate it within seconds (etcd issue 18667). If a transaction writes and
# also reads at a compacted or future revision, the member that received it rejects it. The other
# members skip the read and apply the writes. To test the rest on etcd, add to the workload:
#     weights: {txn-compacted: 0, txn-future: 0, txn-past: 0}
apiVersion: tern/v1
kind: Experiment
description: Nested transactions and reads of past revisions.
cluster: three
workload:
  kind: transactions
rate: 150
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/upgrade.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A rolling upgrade to ternd, with kills and partitions in between. On etcd it is a migration; with
# --store tern it is a rolling restart. For another etcd version, copy this file and use --binary PATH.
#     tern run upgrade
apiVersion: tern/v1
kind: Experiment
description: A rolling upgrade to ternd under faults.
cluster: three
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 40s
schedule:
  - {at: 3s, fault: "upgrade @any --store tern"}
  - {at: 8s, fault: "kill @leader", for: 2s}
  - {at: 14s, fault: "isolate @any", for: 3s}
  - {at: 15s, fault: "upgrade n1 n2 n3 --store tern"}
  - {at: 18s, fault: "cut @any @any", for: 3s}
  - {at: 30s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0

"""##,
"experiments/users.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute in which two users read and write while root grants and revokes their permissions, with
# kills and partitions. About half of the requests must be denied.
#     tern run users --store tern
apiVersion: tern/v1
kind: Experiment
description: Permissions that change under faults.
cluster: secure
workload:
  kind: users
rate: 150
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  users: true
  lostAcks: 0

"""##,
"experiments/watch.yaml": ##"""
# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of writes and watches: on keys, ranges and the whole keyspace, with filters, from past and
# future revisions, resumed after disconnections, and canceled when their revision is compacted.
# etcd before 3.4.25 and 3.5.8 answers a progress request before events of earlier revisions
# (etcd #15220), which violates watch-bookmarkable. weights {progress: 0} disables these requests.
#     tern run watch
apiVersion: tern/v1
kind: Experiment
description: Watches under kills and partitions.
cluster: three
workload:
  kind: watch
  keys: 20
  valueSize: 32
  watchers: 3
rate: 250
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  watch: true
  lostAcks: 0

"""##,
"five.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Five etcd members on this machine. The cluster tolerates two failures and allows complex partitions.
#     tern up five
apiVersion: tern/v1
kind: Cluster
name: five
members: 5

"""##,
"mixed.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# One etcd member and two ternd members in one cluster. ternd reports version 3.5, so that its members
# can go back to etcd.
#     tern up mixed
apiVersion: tern/v1
kind: Cluster
name: mixed
store:
  flags:
    snapshot-count: 200
members:
  - name: n1
    store: {kind: etcd}
  - name: n2
    store: {kind: tern, flags: {compat-version: "3.5"}}
  - name: n3
    store: {kind: tern, flags: {compat-version: "3.5"}}

"""##,
"netns-five.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Five members, each in a network namespace of its own, so that link faults drop real packets.
# Clients reach them through tern exec.
#     tern up netns-five
apiVersion: tern/v1
kind: Cluster
name: netns-five
members: 5
links: netns

"""##,
"netns.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three members, each in a network namespace of its own, so that link faults drop real packets.
# Clients reach them through tern exec.
#     tern up netns
apiVersion: tern/v1
kind: Cluster
name: netns
members: 3
links: netns

"""##,
"one.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# A single etcd member on this machine: the smallest cluster.
#     tern up one
apiVersion: tern/v1
kind: Cluster
name: one
members: 1

"""##,
"secure.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three members on this machine, with mutual TLS and authentication. The lab generates the
# certificates and the root password, and stores them in tern-secrets in the cluster's directory.
#     tern up secure
#     tern run demo --cluster secure
apiVersion: tern/v1
kind: Cluster
name: secure
members: 3
tls: auto
users: auto

"""##,
"short-log.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three members that take a snapshot every 200 entries, so that a lagging member soon needs one.
#     tern up short-log
#     tern isolate n3 --until snapshot
apiVersion: tern/v1
kind: Cluster
name: short-log
members: 3
store:
  flags:
    snapshot-count: 200

"""##,
"stacked.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three nodes behind HAProxy, each with a member and a kube-apiserver, as kubeadm sets them up.
# scripts/prepare kubernetes and scripts/prepare haproxy get the executables.
#     tern up stacked
#     tern exec -- kubectl get namespaces
apiVersion: tern/v1
kind: Cluster
name: stacked
members: 3
kubernetes:
  topology: stacked
  endpoint: {check: readyz, closeConnections: true}

"""##,
"three.yaml": ##"""
# yaml-language-server: $schema=cluster.schema.json
#
# Three etcd members on this machine, n1 to n3, connected through the lab's proxies, so that both
# process and network faults can be injected. Ports are allocated at the first start.
#     tern up three
apiVersion: tern/v1
kind: Cluster
name: three
members: 3

"""##,
    ]
}
