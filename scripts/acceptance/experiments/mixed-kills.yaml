# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# Each member of a mixed cluster leads in turn. Then one, two or all of them are killed, 20 times.
#     scripts/accept mixed-cluster kills
apiVersion: tern/v1
kind: Experiment
cluster: two-etcd.yaml
workload:
  keys: 200
rate: 400
duration: 115s
schedule:
  - {at: 1s, fault: "move-leader n1"}
  - {at: 4s, fault: "move-leader n2"}
  - {at: 7s, fault: "move-leader n3"}
  - {at: 10s, fault: "kill @any", for: 100ms}
  - {at: 15s, fault: "kill @any", for: 900ms}
  - {at: 20s, fault: "kill @majority", for: 400ms}
  - {at: 25s, fault: "kill @any", for: 600ms}
  - {at: 30s, fault: "kill @all", for: 300ms}
  - {at: 35s, fault: "kill @any", for: 1s}
  - {at: 40s, fault: "kill @any", for: 200ms}
  - {at: 45s, fault: "kill @majority", for: 100ms}
  - {at: 50s, fault: "kill @any", for: 900ms}
  - {at: 55s, fault: "kill @all", for: 400ms}
  - {at: 60s, fault: "kill @any", for: 600ms}
  - {at: 65s, fault: "kill @any", for: 300ms}
  - {at: 70s, fault: "kill @majority", for: 1s}
  - {at: 75s, fault: "kill @any", for: 200ms}
  - {at: 80s, fault: "kill @all", for: 100ms}
  - {at: 85s, fault: "kill @any", for: 900ms}
  - {at: 90s, fault: "kill @any", for: 400ms}
  - {at: 95s, fault: "kill @majority", for: 600ms}
  - {at: 100s, fault: "kill @any", for: 300ms}
  - {at: 105s, fault: "kill @all", for: 1s}
