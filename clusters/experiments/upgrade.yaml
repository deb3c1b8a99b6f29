# yaml-language-server: $schema=../experiment.schema.json
#
# A rolling upgrade to ternd, with kills and partitions in between. On etcd it is a migration; with
# --store tern it is a rolling restart. For another etcd version, copy this file and use --binary PATH.
#     tern run upgrade
apiVersion: tern/v1
kind: Experiment
description: A rolling upgrade to ternd under faults.
cluster: three
workload:
  kind: register
  keys: 12
rate: 200
clients: 6
duration: 40s
schedule:
  - {at: 3s, fault: "upgrade @any --store tern"}
  - {at: 8s, fault: "kill @leader", for: 2s}
  - {at: 14s, fault: "isolate @any", for: 3s}
  - {at: 15s, fault: "upgrade n1 n2 n3 --store tern"}
  - {at: 18s, fault: "cut @any @any", for: 3s}
  - {at: 30s, fault: "kill @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0
