# yaml-language-server: $schema=../experiment.schema.json
#
# Flipped bits and truncations in the WAL, the backend and the snapshots of one member at a time.
# Keys are rewritten seldom and listed often, so that clients read a damaged value if it is served.
# etcd has no checksums in its backend, and violates this experiment for some seeds.
#     tern run corrupt
apiVersion: tern/v1
kind: Experiment
description: Damaged files on one member at a time.
cluster: short-log
workload:
  kind: register
  keys: 200
  valueSize: 256
  weights: {read: 6, write: 2, list: 2, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 100
duration: 90s
nemesis:
  weights: {corrupt: 2, compact: 1}
  interval: 4s..7s
expectations:
  linearizable: true
  lostAcks: 0
