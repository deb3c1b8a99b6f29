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
