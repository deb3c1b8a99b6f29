# yaml-language-server: $schema=../../../clusters/experiment.schema.json
#
# Through the lab's proxies, a TCP check must time out on a silent node, and be refused by a dead apiserver.
apiVersion: tern/v1
kind: Experiment
cluster: stacked
endpointCheck: tcp
workload: {kind: api}
rate: 4
clients: 21
clientTimeout: 5s
duration: 45s
schedule:
  - {at: 2s, fault: "blackhole @node:n3", for: 15s}
  - {at: 24s, fault: "cut api1 @clients", for: 2s}
  - {at: 30s, fault: "kill api2", for: 8s}
