# yaml-language-server: $schema=../experiment.schema.json
#
# A minute of multi-key and nested transactions, compactions, and reads at past, compacted and future
# revisions, with kills, partitions and pauses.
#     tern run transactions
#
# etcd 3.4.23 and 3.5.16 violate it within seconds (etcd issue 18667). If a transaction writes and
# also reads at a compacted or future revision, the member that received it rejects it. The other
# members skip the read and apply the writes. To test the rest on etcd, add to the workload:
#     weights: {txn-compacted: 0, txn-future: 0, txn-past: 0}
apiVersion: tern/v1
kind: Experiment
description: Nested transactions and reads of past revisions.
cluster: three
workload:
  kind: transactions
rate: 150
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
  lostAcks: 0
