# The store loses its leader, and then Patroni's primary is cut off for longer than its lease of 20 s.
apiVersion: tern/v1
kind: Experiment
cluster: three
rate: 30
clients: 3
duration: 65s
program:
  instances: 2
schedule:
  - {at: 20s, fault: "kill @leader", for: 3s}
  - {at: 28s, fault: "isolate @holder", for: 30s}
expectations:
  exclusive: true
