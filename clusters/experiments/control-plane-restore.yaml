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
