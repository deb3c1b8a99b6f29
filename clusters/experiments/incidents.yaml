# yaml-language-server: $schema=../experiment.schema.json
#
# A full quota, an expired certificate, a reverted disk and a lost quorum, each with its recovery.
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
  - {at: 1s, fault: "full-quota", for: 3s}
  - {at: 6s, fault: "expire-cert @leader", for: 5s}
  - {at: 13s, fault: "rotate-cert @all"}
  - {at: 15s, fault: "old-disk n2"}
  - {at: 18s, fault: "kill n2 n3"}
  - {at: 21s, fault: "force-new-cluster n1"}
