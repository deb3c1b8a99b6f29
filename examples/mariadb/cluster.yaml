# One MariaDB server, from Debian's mariadb-server and python3-pymysql.
apiVersion: tern/v1
kind: Cluster
name: mariadb
system:
  name: MariaDB
  client: [/usr/bin/python3, client.py]
  settings: {isolation: repeatable-read}
  promises: {workloads: [append], isolation: read-committed}
  services:
    - name: db
      members: 1
      command: [./server.sh]
      ready: {output: ready for connections, timeout: 4m}
      # It aborts (128 + 6) if its disk fails.
      exits:
        - {status: error, when: [stopped, removed, diskError]}
        - {status: 134, when: diskError}
        - {status: any, when: damagedFiles, panics: true}
