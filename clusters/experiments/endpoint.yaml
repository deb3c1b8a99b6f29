# yaml-language-server: $schema=../experiment.schema.json
#
# An isolated member leaves the apiserver on its node running but useless. The health check of the
# load balancer decides for how long requests still go there. The controller-manager is on another node.
#     tern run endpoint --vary endpoint-check=tcp,readyz --vary store=etcd,tern
apiVersion: tern/v1
kind: Experiment
description: The apiservers' load balancer while a member is isolated.
cluster: stacked
workload: {kind: api}
rate: 4
clients: 21
clientTimeout: 5s
duration: 50s
schedule:
  - {at: 5s, fault: "isolate n3", for: 35s}
