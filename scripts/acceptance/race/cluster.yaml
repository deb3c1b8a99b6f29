# scripts/accept race compiles the server beside a copy of this file.
apiVersion: tern/v1
kind: Cluster
name: race
system:
  name: race
  services:
    - name: db
      members: 1
      command: [./server]
      ready: {output: listening}
      exits:
        - {status: 1, when: [diskError]}
  client: [python3, client.py]
  promises:
    workloads: [register]
    failoverTime: 2s
