# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# One member is killed and another is paused, each for more writes than the 5,000 entries that a leader keeps.
# The killed member needs a snapshot. The paused one may catch up from its buffered connections.
#     scripts/accept snapshot-catchup
apiVersion: tern/v1
kind: Experiment
cluster: short-log
workload:
  keys: 500
  valueSize: 200
  weights: {read: 0, list: 0, cas: 0, cas-revision: 0, delete: 0, txn: 0}
rate: 1000
clients: 24
clientPinning: [n1]
duration: 50s
schedule:
  - {at: 1s, fault: "move-leader n1"}
  - {at: 3s, fault: "kill n2", for: 18s}
  - {at: 27s, fault: "pause n3", for: 18s}
