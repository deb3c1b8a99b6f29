# The primary is cut off from etcd and its replicas, but not from its clients.
#     tern run examples/patroni/failover.yaml                           # loses commits
#     tern run examples/patroni/failover.yaml --flag synchronous=true   # holds
apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
flags: {synchronous: false}
workload: {kind: set}
rate: 30
duration: 40s
schedule:
  - {at: 5s, fault: isolate @leader, for: 30s}
