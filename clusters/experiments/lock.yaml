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
