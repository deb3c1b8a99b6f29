# yaml-language-server: $schema=../experiment.schema.json
#
# The Kubernetes API while the etcd leader is isolated for longer than the controller-manager's lease.
# There are enough clients for requests to keep coming while others time out.
#     tern run control-plane --vary store=etcd,tern
apiVersion: tern/v1
kind: Experiment
description: The Kubernetes API while the etcd leader is isolated.
cluster: control-plane
workload: {kind: api}
rate: 16
clients: 84
clientTimeout: 5s
duration: 55s
schedule:
  - {at: 8s, fault: "isolate @leader", for: 35s}
