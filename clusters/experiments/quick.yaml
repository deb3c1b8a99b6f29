# yaml-language-server: $schema=../experiment.schema.json
#
# About ten seconds: the leader is killed, then the next leader is isolated.
#     tern run quick
apiVersion: tern/v1
kind: Experiment
description: The leader is killed, and the next one is isolated.
cluster: three
workload:
  kind: register
  keys: 8
rate: 200
clients: 6
duration: 9s
schedule:
  - {at: 1s, fault: "kill @leader", for: 2s}
  - {at: 5s, fault: "isolate @leader", for: 2s}
expectations:
  linearizable: true
  lostAcks: 0
