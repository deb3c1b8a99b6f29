# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# ternd sends etcd a snapshot and etcd sends ternd one, each of a compacted store. Then all members are killed.
#     scripts/accept mixed-cluster snapshots
apiVersion: tern/v1
kind: Experiment
cluster: two-etcd.yaml
workload:
  keys: 200
rate: 400
duration: 40s
schedule:
  - {at: 1s, fault: "move-leader n1"}
  - {at: 4s, fault: "compact"}
  - {at: 5s, fault: "isolate n3 --until snapshot"}
  - {at: 16s, fault: "move-leader n2"}
  - {at: 17s, fault: "compact"}
  - {at: 18s, fault: "isolate n1 --until snapshot"}
  - {at: 33s, fault: "kill @all", for: 1s}
