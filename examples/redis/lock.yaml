# Three workers share a lock on Redis. It survives the loss of its holder, but not a failover of Redis.
#     tern run examples/redis/lock.yaml        # Holds
#     tern explore examples/redis/lock.yaml    # Violated
apiVersion: tern/v1
kind: Experiment
cluster: ./cluster.yaml
workload: none
program:
  command: [/usr/bin/python3, lock.py]
  instances: 3
  ready: {output: started}
duration: 14s
schedule:
  - {at: 2s, fault: isolate @holder, for: 4s}
  - {at: 8s, fault: kill @holder, for: 4s}
expectations:
  exclusive: true
