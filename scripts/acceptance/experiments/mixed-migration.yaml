# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# An empty ternd joins two etcd members, which are then exchanged for new ternd members. Then all are killed.
#     scripts/accept mixed-cluster migration
apiVersion: tern/v1
kind: Experiment
cluster: two-etcd.yaml
workload:
  keys: 200
rate: 400
duration: 50s
schedule:
  - {at: 6s, fault: "replace n1"}
  - {at: 14s, fault: "add n4"}
  - {at: 21s, fault: "remove n2"}
  - {at: 28s, fault: "add n5"}
  - {at: 35s, fault: "remove n3"}
  - {at: 43s, fault: "kill @all", for: 1s}
