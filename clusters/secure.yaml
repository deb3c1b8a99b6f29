# yaml-language-server: $schema=cluster.schema.json
#
# Three members on this machine, with mutual TLS and authentication. The lab generates the
# certificates and the root password, and stores them in tern-secrets in the cluster's directory.
#     tern up secure
#     tern run demo --cluster secure
apiVersion: tern/v1
kind: Cluster
name: secure
members: 3
tls: auto
users: auto
