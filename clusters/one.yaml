# yaml-language-server: $schema=cluster.schema.json
#
# A single etcd member on this machine: the smallest cluster.
#     tern up one
apiVersion: tern/v1
kind: Cluster
name: one
members: 1
