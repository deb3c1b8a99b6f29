# yaml-language-server: $schema=../experiment.schema.json
#
# An expired certificate, a reverted disk, a lost quorum and a full quota, each with its recovery.
#     tern run incidents
apiVersion: tern/v1
kind: Experiment
description: Four common incidents and their recoveries.
cluster: secure
flags: {quota-backend-bytes: 16000000}
workload: {kind: kubernetes}
rate: 40
duration: 25s
sequential: true
schedule:
  - {at: 2s, fault: "rotate-cert @all"}
  - {at: 4s, fault: "expire-cert @leader", for: 5s}
  - {at: 11s, fault: "old-disk n2"}
  - {at: 14s, fault: "kill n2 n3"}
  - {at: 17s, fault: "force-new-cluster n1"}
  # Last, since a member that joins later would replay its writes and reach the quota again.
  - {at: 20s, fault: "full-quota", for: 3s}
