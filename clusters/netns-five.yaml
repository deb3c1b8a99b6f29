# yaml-language-server: $schema=cluster.schema.json
#
# Five members, each in a network namespace of its own, so that link faults drop real packets.
# Clients reach them through tern exec.
#     tern up netns-five
apiVersion: tern/v1
kind: Cluster
name: netns-five
members: 5
links: netns
