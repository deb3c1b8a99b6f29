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
