# yaml-language-server: $schema=cluster.schema.json
#
# Three members that take a snapshot every 200 entries, so that a lagging member soon needs one.
#     tern up short-log
#     tern isolate n3 --until snapshot
apiVersion: tern/v1
kind: Cluster
name: short-log
members: 3
store:
  flags:
    snapshot-count: 200
