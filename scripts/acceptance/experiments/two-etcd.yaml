# yaml-language-server: $schema=../../../clusters/cluster.schema.json
#
# One ternd with its default version, and two etcd. An added member runs the store of the first.
apiVersion: tern/v1
kind: Cluster
name: two-etcd
store:
  flags:
    snapshot-count: 200
    # A member that returns from a partition must not depose the leader that is to send it a snapshot.
    pre-vote: true
members:
  - name: n1
    store: {kind: tern}
  - name: n2
    store: {kind: etcd}
  - name: n3
    store: {kind: etcd}
