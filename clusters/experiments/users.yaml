# yaml-language-server: $schema=../experiment.schema.json
#
# A minute in which two users read and write while root grants and revokes their permissions, with
# kills and partitions. About half of the requests must be denied.
#     tern run users --store tern
apiVersion: tern/v1
kind: Experiment
description: Permissions that change under faults.
cluster: secure
workload:
  kind: users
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
  users: true
  lostAcks: 0
