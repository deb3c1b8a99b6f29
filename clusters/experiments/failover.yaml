# yaml-language-server: $schema=../experiment.schema.json
#
# The leader is lost in five ways. The faults outlast an election with a timeout of up to 2,500 ms.
# The partition comes last, because its heal can cause another election.
#     tern run failover --repeat 20
apiVersion: tern/v1
kind: Experiment
description: Failover times after five ways to lose the leader.
cluster: three
workload:
  kind: register
  keys: 32
  weights: {read: 1, write: 1, cas: 0, cas-revision: 0, list: 0, delete: 0, txn: 0}
rate: 60
duration: 33s
schedule:
  - {at: 1s, fault: "kill @leader", for: 5s}
  - {at: 8s, fault: "stop @leader", for: 2s}
  - {at: 12s, fault: "pause @leader", for: 5s}
  - {at: 19s, fault: "power-loss @leader", for: 5s}
  - {at: 26s, fault: "isolate @leader", for: 5s}
expectations:
  linearizable: true
  lostAcks: 0
