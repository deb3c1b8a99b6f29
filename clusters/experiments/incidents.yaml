# yaml-language-server: $schema=../experiment.schema.json
#
# An expired certificate, a reverted disk, a lost quorum and a full quota, each with its recovery.
#     tern run incidents
apiVersion: tern/v1
kind: Experiment
cluster: secure
flags: {quota-backend-bytes: 16000000}
workload: {kind: kubernetes}
rate: 100
duration: 25s
sequential: true
schedule:
  - {at: 1s, fault: "expire-cert @leader", for: 5s}
  - {at: 8s, fault: "rotate-cert @all"}
  - {at: 10s, fault: "old-disk n2"}
  - {at: 13s, fault: "kill n2 n3"}
  - {at: 16s, fault: "force-new-cluster n1"}
  # Last, since a member that joins later would replay its writes and reach the quota again.
  - {at: 19s, fault: "full-quota", for: 3s}
