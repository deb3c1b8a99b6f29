# A MongoDB replica set. It needs mongod, and Python with pymongo 4.2 or newer.
apiVersion: tern/v1
kind: Cluster
name: mongodb
system:
  name: MongoDB
  client: [python3, client.py]
  settings:
    w: majority
    readConcern: linearizable
  promises: {workloads: [set, register]}
  services:
    - name: mongo
      command:
        - mongod
        - --replSet=lab
        - --bind_ip={address}
        - --dbpath={dataDirectory}
        - --nounixsocket
        - --oplogSize=64
        - --wiredTigerCacheSizeGB=0.25
      ready: {output: Waiting for connections}
      init: [python3, initiate.py, mongo1, mongo2, mongo3]
      role: client
      # It aborts (128 + 6) if its disk fails.
      exits:
        - {status: error, when: [stopped, removed, diskError]}
        - {status: 134, when: diskError}
        - {status: any, when: damagedFiles, panics: true}
