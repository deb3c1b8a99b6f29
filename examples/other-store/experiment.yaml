apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
workload: {kind: kubernetes}
rate: 100
duration: 8s
schedule:
  - {at: 1s, fault: kill @leader, for: 1s}
  - {at: 3s, fault: kill @any, for: 500ms}
  - {at: 5s, fault: isolate @leader, for: 2s}
