# yaml-language-server: $schema=../experiment.schema.json
#
# Short leases are kept alive while members stall for longer than their TTL: disks hang and processes
# pause. A leader that wakes up must not revoke a lease that its successor has renewed.
#     tern run stalls
apiVersion: tern/v1
kind: Experiment
description: Leases while disks hang and members pause.
cluster: three
workload:
  kind: lease
  ttl: 3
  # A lease is abandoned after about seven renewals, so rare renewals let it outlast a stall.
  weights: {grant: 2, revoke: 0, keep-alive: 9}
rate: 150
clients: 9
# Some bugs need a store without other requests.
canary: false
duration: 1m
nemesis:
  weights: {slow-disk: 5, pause: 1}
  interval: 1s..2s
  duration: 5s..8s
  overlap: 1
expectations:
  linearizable: true
  lease: true
  lostAcks: 0
