# All servers lose power. By default, JetStream syncs its files only every two minutes.
#     tern run examples/nats/power-loss.yaml                      # loses messages
#     tern run examples/nats/power-loss.yaml --flag sync=always   # holds
apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
flags: {sync: 2m}
workload: {kind: set}
rate: 30
duration: 15s
schedule:
  - {at: 5s, fault: power-loss @all, for: 2s}
