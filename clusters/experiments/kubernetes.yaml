# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of a Kubernetes API server's workload, with kills and partitions: guarded creates, updates
# and deletes, paginated lists at one revision, and watches that start from a list's revision.
#     tern run kubernetes
apiVersion: tern/v1
kind: Experiment
description: kube-apiserver's requests under faults.
cluster: three
workload:
  kind: kubernetes
  keys: 30
  valueSize: 200
  pageSize: 7
rate: 250
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 1, slow: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  lostAcks: 0
