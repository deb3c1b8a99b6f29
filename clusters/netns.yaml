# yaml-language-server: $schema=cluster.schema.json
#
# Three members, each in a network namespace of its own, so that link faults drop real packets.
# Clients reach them through tern exec.
#     tern up netns
apiVersion: tern/v1
kind: Cluster
name: netns
members: 3
links: netns
