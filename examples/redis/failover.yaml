# The primary is cut off from the other members, but not from its clients. It loses their writes.
#     tern run examples/redis/failover.yaml
apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
workload: {kind: set}
rate: 50
duration: 12s
schedule:
  - {at: 2s, fault: isolate @leader, for: 7s}
expectations:
  linearizable: false  # Redis makes no such promise; only lost writes count
