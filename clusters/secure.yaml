# yaml-language-server: $schema=cluster.schema.json
#
# Three members on this machine that speak mutual TLS and let in none but users. The lab makes the
# certificates and root's password, and keeps them in tern-secrets in the cluster's directory.
#     tern up secure
#     tern run demo --cluster secure
apiVersion: tern/v1
kind: Cluster
name: secure
members: 3
tls: auto
users: auto
