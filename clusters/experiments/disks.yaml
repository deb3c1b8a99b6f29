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
