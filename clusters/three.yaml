# yaml-language-server: $schema=cluster.schema.json
#
# Three etcd members on this machine, n1 to n3, connected through the lab's proxies, so that both
# process and network faults can be injected. Ports are allocated at the first start.
#     tern up three
apiVersion: tern/v1
kind: Cluster
name: three
members: 3
