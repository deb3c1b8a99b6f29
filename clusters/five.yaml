# yaml-language-server: $schema=cluster.schema.json
#
# Five etcd members on this machine: two may fail, and a majority can be split in interesting ways.
#     tern up five
apiVersion: tern/v1
kind: Cluster
name: five
members: 5
