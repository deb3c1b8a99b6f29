# yaml-language-server: $schema=cluster.schema.json
#
# One etcd member and two ternd members in one cluster. ternd reports version 3.5, so that its members
# can go back to etcd.
#     tern up mixed
apiVersion: tern/v1
kind: Cluster
name: mixed
store:
  flags:
    snapshot-count: 200
members:
  - name: n1
    store: {kind: etcd}
  - name: n2
    store: {kind: tern, flags: {compat-version: "3.5"}}
  - name: n3
    store: {kind: tern, flags: {compat-version: "3.5"}}
