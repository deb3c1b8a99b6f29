# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# The members go from the build in $TERN_TERND to the ternd in PATH. The first is stopped gracefully, and the
# others are killed. Each leaves snapshots, a backend and a WAL that is ahead of both.
#     scripts/accept upgrade EARLIER-TERND
apiVersion: tern/v1
kind: Experiment
cluster: short-log
store: tern
workload:
  keys: 200
rate: 600
duration: 25s
schedule:
  - {at: 4s, fault: "upgrade n1 --binary ternd"}
  - {at: 9s, fault: "kill n2", for: 4s}
  - {at: 10s, fault: "upgrade n2 --binary ternd"}
  - {at: 16s, fault: "kill n3", for: 4s}
  - {at: 17s, fault: "upgrade n3 --binary ternd"}
