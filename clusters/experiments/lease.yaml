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
