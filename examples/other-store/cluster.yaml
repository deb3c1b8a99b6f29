apiVersion: tern/v1
kind: Cluster
name: other
members: 3
store:
  binary: ./otherstore
  profile:
    name: otherstore
    arguments:
      - serve
      - "{name}"
      - "{dataDirectory}"
      - "{listenClient.port}"
      - "{advertiseClient}"
      - "{listenPeer.port}"
      - "{advertisePeer}"
      - "{initialCluster}"
    versionArguments: [version]
    lacks: [hashes, membership, put, version]
