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
