# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# The disks of all members are full under large writes. Then one is full for so long that its member
# needs a snapshot. etcd 3.4 lacks the flag for that.
#     scripts/accept full-disk
apiVersion: tern/v1
kind: Experiment
cluster: short-log
flags:
  experimental-snapshot-catchup-entries: [100]
workload:
  keys: 200
  valueSize: 2000
  weights: {read: 0, list: 0, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 400
clientPinning: [n1, n2]
duration: 45s
schedule:
- {at: 3s, fault: full-disk @all, for: 5s}
- {at: 12s, fault: full-disk n3, for: 22s}
- {at: 40s, fault: kill @all, for: 200ms}
expectations:
  linearizable: true
  lostAcks: 0
