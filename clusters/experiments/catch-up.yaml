# yaml-language-server: $schema=../experiment.schema.json
#
# Watches stay open on members that fall behind and catch up, from the log and by snapshot. Unlike
# snapshots, it has no progress requests or compactions, with which older releases of etcd fail first.
#     tern run catch-up
apiVersion: tern/v1
kind: Experiment
description: Watches on members that fall behind and catch up.
cluster: short-log
workload:
  kind: watch
  keys: 12
  weights: {progress: 0, compact: 0}
rate: 200
clients: 6
# Some bugs need a store without other requests.
canary: false
duration: 35s
schedule:
  - {at: 2s, fault: "pause @any", for: 1s}
  - {at: 4s, fault: "isolate @leader", for: 3s}
  - {at: 11s, fault: "isolate @any --until snapshot"}
expectations:
  linearizable: true
  lostAcks: 0
  watch: true
