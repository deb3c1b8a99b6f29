# yaml-language-server: $schema=cluster.schema.json
#
# Three etcd members on this machine, n1 to n3, with the lab's proxies between them, so that
# processes can be killed and links be cut. Ports are chosen at each first start.
#     tern up three
apiVersion: tern/v1
kind: Cluster
name: three
members: 3
