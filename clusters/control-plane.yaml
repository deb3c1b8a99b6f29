# yaml-language-server: $schema=cluster.schema.json
#
# Three members under two kube-apiservers and a controller-manager. scripts/prepare kubernetes gets the executables.
#     tern up control-plane
#     tern exec -- kubectl get namespaces
apiVersion: tern/v1
kind: Cluster
name: control-plane
members: 3
store:
  terndFlags: {redirect-without-leader: true}
kubernetes:
  topology: external
  # The default of five minutes is longer than a run.
  apiserverFlags: {etcd-compaction-interval: 20s}
