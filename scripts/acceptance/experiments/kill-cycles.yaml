# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# About 300 kills and power losses under writes. One in four hits all members at once.
#     scripts/accept kill-cycles
apiVersion: tern/v1
kind: Experiment
cluster: short-log
workload:
  keys: 1000
  weights: {read: 0, list: 0, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 500
clients: 9
duration: 10m
nemesis:
  weights: {kill: 1, power-loss: 1}
  interval: 1500ms..2500ms
  duration: 20ms..200ms
expectations:
  linearizable: true
  lostAcks: 0
