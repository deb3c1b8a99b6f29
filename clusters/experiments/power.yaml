# yaml-language-server: $schema=../experiment.schema.json
#
# Power losses of one member and of all, some while a disk is slow. Each discards the data that was not
# synced, so etcd with --unsafe-no-fsync loses acknowledged writes or cannot restart.
#     tern run power
apiVersion: tern/v1
kind: Experiment
description: Power losses of one member and of all.
cluster: three
workload:
  kind: register
  keys: 16
rate: 300
clients: 9
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {power-loss: 3, slow-disk: 1}
  interval: 2s..4s
  duration: 500ms..3s
expectations:
  linearizable: true
  lostAcks: 0
