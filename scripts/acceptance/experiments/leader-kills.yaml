# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# About 150 kills, of which two in three hit the leader.
#     scripts/accept failover
apiVersion: tern/v1
kind: Experiment
cluster: three
workload:
  weights: {read: 0, list: 0, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 300
duration: 5m
nemesis:
  weights: {kill: 1}
  interval: 1800ms..2200ms
  duration: 200ms..500ms
expectations:
  newLeaderWithin: 4s
  writeOutage: 4s
