# yaml-language-server: $schema=cluster.schema.json
#
# Three nodes behind HAProxy, each with a member and a kube-apiserver, as kubeadm sets them up.
# scripts/prepare kubernetes and scripts/prepare haproxy get the executables.
#     tern up stacked
#     tern exec -- kubectl get namespaces
apiVersion: tern/v1
kind: Cluster
name: stacked
members: 3
kubernetes:
  topology: stacked
  endpoint: {check: readyz, closeConnections: true}
