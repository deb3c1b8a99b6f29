# yaml-language-server: $schema=../experiment.schema.json
#
# Two minutes of pauses of at least three seconds. After a pause, etcd may serve a stale linearizable
# read (etcd issue 20418). The verdict is then Violated (exit code 1), with that read as the witness.
#     tern run long-pauses
apiVersion: tern/v1
kind: Experiment
description: Long pauses, after which a read may be stale.
cluster: three
workload:
  kind: register
  keys: 8
  weights: {read: 60}
rate: 300
clients: 12
duration: 2m
nemesis:
  weights: {pause: 1}
  interval: 5s..9s
  duration: 3s..6s
  overlap: 1
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0
