# Three Patroni members with PostgreSQL on three members of etcd, from Debian's patroni, python3-etcd and postgresql.
apiVersion: tern/v1
kind: Cluster
name: patroni
members: 3
system:
  name: patroni
  client: [/usr/bin/python3, client.py]
  promises: {linearizable: false, failoverTime: 30s}
  services:
    - name: pg
      command: [./member.sh]
      ready: {command: [pg_isready, -q, -h, "{address}"], timeout: 2m}
      role: [./role.sh]
      maintenance:
        moveLeader: [python3, switchover.py]
        # A Patroni joins by starting, and leaves by stopping.
        add: ["true"]
        remove: ["true"]
        members: [psql, -XAtw, -h, "{leaderAddress}", -U, postgres, -c,
                  "select '{leader}' union select application_name from pg_stat_replication where state = 'streaming'"]
        caughtUp: [./caught-up.sh]
        operations:
          checkpoint: [psql, -Xw, -h, "{address}", -U, postgres, -c, checkpoint]
