# Three ZooKeeper servers of Debian 12 (3.8.0), which upgrade to those of Debian 13 (3.9).
# Install default-jre-headless, and run ./fetch.sh once.
apiVersion: tern/v1
kind: Cluster
name: zookeeper
system:
  name: zookeeper
  client: [python3, -B, client.py]
  promises: {linearizable: false}
  services:
    - name: zk
      command: [./server.sh, bookworm]
      ready: {command: [./ask.sh, srvr, "Mode: "]}
      role: [./role.sh]
      maintenance:
        add: [python3, -B, reconfig.py, add]
        remove: [python3, -B, reconfig.py, remove]
        members: [./ask.sh, conf, server., "{leaderAddress}"]
        caughtUp: [python3, -B, caught_up.py]
        upgrade: [./server.sh, trixie]
        version: [./ask.sh, srvr, "Zookeeper version: "]
