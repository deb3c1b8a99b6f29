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
