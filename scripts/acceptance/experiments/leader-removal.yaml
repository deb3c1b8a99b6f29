# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# A learner is added and promoted, and the leader is removed, without any other fault.
#     scripts/accept membership-under-load
apiVersion: tern/v1
kind: Experiment
cluster: three
rate: 600
duration: 25s
schedule:
  - {at: 6s, fault: "add n4 --learner"}
  - {at: 8s, fault: "promote n4"}
  - {at: 16s, fault: "remove @leader"}
expectations:
  writeOutage: 5s
