# yaml-language-server: $schema=../../clusters/experiment.schema.json
apiVersion: tern/v1
kind: Experiment
cluster: three
flags: {heartbeat-interval: 50, election-timeout: 500}
duration: 8s
schedule:
  - {at: 1s, fault: "kill @leader", for: 2s}
  - {at: 5s, fault: "pause @leader", for: 2s}
expectations:
  newLeaderWithin: {p50: 1s, p90: 3s, max: 5s}
