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
