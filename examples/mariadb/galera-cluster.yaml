# Three MariaDB servers that all take writes, from Debian's mariadb-server, galera-4, rsync and python3-pymysql.
# After all three have stopped, they wait for each other, and the one with the latest commit founds the cluster again.
apiVersion: tern/v1
kind: Cluster
name: galera
system:
  name: Galera
  client: [/usr/bin/python3, client.py]
  settings: {isolation: repeatable-read}
  promises: {workloads: [append], isolation: read-committed}
  services:
    - name: db
      members: 3
      command: [./server.sh]
      ready: {output: ready for connections, timeout: 4m}
      # It aborts (128 + 6) if its disk fails, and gives up a start during which it cannot reach the others.
      exits:
        - {status: error, when: [stopped, removed, diskError]}
        - {status: 134, when: diskError}
        - {status: 1, when: cutOff}
        - {status: any, when: damagedFiles, panics: true}
