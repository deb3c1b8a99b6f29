# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# The syncs of the only member fail under writes, so no other member can hide a loss.
#     scripts/accept failed-fsync
apiVersion: tern/v1
kind: Experiment
cluster: one
workload:
  keys: 200
  weights: {read: 0, list: 0, cas: 0, cas-revision: 0, delete: 0, txn: 0}
duration: 30s
nemesis:
  weights: {failed-sync: 1}
  interval: 4s..6s
  duration: 500ms..1s
expectations:
  linearizable: true
  lostAcks: 0
