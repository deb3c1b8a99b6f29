# Three members of the Raft in this directory. It is correct unless a run has --flag bug=NAME.
apiVersion: tern/v1
kind: Cluster
name: raft
system:
  name: raft
  client: [python3, client.py]
  promises: {workloads: [register, set], failoverTime: 3s}
  services:
    - name: raft
      command: [python3, server.py]
      ready: {output: listening on port}
      role: client
      terms: true
      quorum: majority
      maintenance: {caughtUp: [python3, caught_up.py], timeout: 20s}
      # It catches no error of its disk.
      exits:
        - {status: 1, when: [diskError, damagedFiles], panics: true}
