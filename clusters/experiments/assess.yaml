# yaml-language-server: $schema=../experiment.schema.json
#
# The failures and the maintenance that a cluster meets, one after the other.
# The schedule is fitted to the cluster's zones and election timeout, and each step waits for the recovery.
#     tern run assess --cluster prod.yaml --data backup.db
apiVersion: tern/v1
kind: Experiment
description: Answers and advice for a copy of your cluster.
cluster: three
workload:
  kind: register
  keys: 32
  weights: {read: 1, write: 1, cas: 0, cas-revision: 0, list: 0, delete: 0, txn: 0}
rate: 50
clients: 54
duration: 7m
schedule: assessment
