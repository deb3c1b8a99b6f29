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
