# yaml-language-server: $schema=../../clusters/cluster.schema.json
#
# One member that takes snapshots often, so that kills interrupt them.
apiVersion: tern/v1
kind: Cluster
name: one-short-log
members: 1
store:
  flags:
    snapshot-count: 200
