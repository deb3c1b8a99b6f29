# yaml-language-server: $schema=cluster.schema.json
#
# Three hosts of a Kubernetes control plane, with TLS for clients and peers. The addresses are
# examples, so tern up refuses this file: copy it and enter your own hosts, or only render its units.
#     tern units render clusters/controllers.yaml --out units/controllers
apiVersion: tern/v1
kind: Cluster
name: controllers
token: kubernetes-control-plane
scheme: https

store:
  kind: etcd
  binary: /usr/local/bin/etcd
  flags:
    cert-file: /etc/etcd/pki/server.crt
    key-file: /etc/etcd/pki/server.key
    trusted-ca-file: /etc/etcd/pki/ca.crt
    client-cert-auth: true
    peer-cert-file: /etc/etcd/pki/peer.crt
    peer-key-file: /etc/etcd/pki/peer.key
    peer-trusted-ca-file: /etc/etcd/pki/ca.crt
    peer-client-cert-auth: true
    auto-compaction-retention: 8
    quota-backend-bytes: 8589934592

members:
  - name: controller-0
    host: controller-0
    address: 192.0.2.10
  - name: controller-1
    host: controller-1
    address: 192.0.2.11
  - name: controller-2
    host: controller-2
    address: 192.0.2.12

systemd:
  user: etcd
  group: etcd
