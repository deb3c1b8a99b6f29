# yaml-language-server: $schema=../experiment.schema.json
#
# Five minutes of kills and restarts, about one a second. The leader is killed as often as any member.
#     tern run kill-heavy --seed 1
apiVersion: tern/v1
kind: Experiment
description: About one kill a second, for five minutes.
cluster: three
workload:
  kind: register
  keys: 20
rate: 300
clients: 9
duration: 5m
nemesis:
  weights: {kill: 1}
  interval: 500ms..1500ms
  duration: 50ms..600ms
  overlap: 1
  quiet: 10s
expectations:
  linearizable: true
  lostAcks: 0
