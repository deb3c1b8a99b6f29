# yaml-language-server: $schema=../experiment.schema.json
#
# Members are added, promoted, removed and replaced, while others are killed and partitioned.
# Each operation waits until the cluster can afford it.
#     tern run membership
apiVersion: tern/v1
kind: Experiment
description: Members join and leave under faults.
cluster: three
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 60s
schedule:
  - {at: 2s, fault: "add n4 --learner"}
  - {at: 7s, fault: "kill @leader", for: 2s}
  - {at: 8s, fault: "promote n4"}
  - {at: 14s, fault: "isolate @any", for: 3s}
  - {at: 15s, fault: "remove @leader"}
  - {at: 24s, fault: "kill @any", for: 2s}
  - {at: 25s, fault: "replace @leader"}
  - {at: 33s, fault: "cut @any @any", for: 3s}
  - {at: 34s, fault: "replace @any"}
  - {at: 50s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0
