# yaml-language-server: $schema=../experiment.schema.json
#
# Shows that the checker detects stale reads. Reads are serializable, n1 is partitioned, and half of
# the clients stay on it while the others write through the majority. Reads from n1 are stale, as
# etcd documents, so the expectation "linearizable" must fail with two operations as the witness.
# The partition starts immediately, because the load stops at the first stale read, and one soon
# occurs even without a partition.
#     tern run serializable-minority
apiVersion: tern/v1
kind: Experiment
description: Stale reads on purpose, to show a violation.
cluster: three
workload:
  kind: register
  keys: 4
  reads: serializable
rate: 200
clients: 6
clientPinning: [n1, n2]
duration: 10s
schedule:
  - {at: 0s, fault: "split n1/n2,n3", for: 5s}
expectations:
  linearizable: true
