# yaml-language-server: $schema=cluster.schema.json
#
# Five etcd members on this machine. The cluster tolerates two failures and allows complex partitions.
#     tern up five
apiVersion: tern/v1
kind: Cluster
name: five
members: 5
