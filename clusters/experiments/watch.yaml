# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of writes and watches: on keys, ranges and the whole keyspace, with filters, from past and
# future revisions, resumed after disconnections, and canceled when their revision is compacted.
# etcd before 3.4.25 and 3.5.8 answers a progress request before events of earlier revisions
# (etcd #15220), which violates watch-bookmarkable. weights {progress: 0} disables these requests.
#     tern run watch
apiVersion: tern/v1
kind: Experiment
description: Watches under kills and partitions.
cluster: three
workload:
  kind: watch
  keys: 20
  valueSize: 32
  watchers: 3
rate: 250
clients: 6
duration: 1m
nemesis:
  weights: {kill: 2, cut: 2, isolate: 2, pause: 1}
  interval: 4s..8s
  duration: 2s..6s
  overlap: 1
  quiet: 8s
expectations:
  linearizable: true
  watch: true
  lostAcks: 0
