# etcd is down for longer than Patroni's lease, so the primary demotes itself.
#     tern run examples/patroni/etcd-outage.yaml
apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
flags: {synchronous: true}
workload: {kind: set}
rate: 30
duration: 45s
schedule:
  - {at: 5s, fault: "kill @service:etcd", for: 25s}
