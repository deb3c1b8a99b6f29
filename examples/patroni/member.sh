#!/bin/sh
# Starts one Patroni. With --synchronous=true, a commit waits for a replica, also if there is none.

# PostgreSQL refuses to run as root. In a user namespace, the same account has another ID.
[ "$(id -u)" != 0 ] || exec unshare --user --map-user=nobody --map-group="$(id -g nobody)" "$0" "$@"
synchronous=false
[ "${1-}" != --synchronous=true ] || synchronous=true
for binaries in /usr/lib/postgresql/*/bin; do :; done
cd "$TERN_DATA_DIR" || exit
cat >patroni.yaml <<END
scope: example
name: $TERN_MEMBER
restapi: {listen: "$TERN_ADDRESS:8008", connect_address: "$TERN_ADDRESS:8008"}
etcd3: {hosts: "$(echo "$ETCDCTL_ENDPOINTS" | sed 's|http://||g')"}
watchdog: {mode: "off"}
bootstrap:
  initdb: [no-locale, data-checksums]
  dcs:
    {ttl: 20, loop_wait: 2, retry_timeout: 5, synchronous_mode: $synchronous, synchronous_mode_strict: $synchronous}
postgresql:
  listen: $TERN_ADDRESS:5432
  connect_address: $TERN_ADDRESS:5432
  bin_dir: $binaries
  data_dir: data
  pgpass: pgpass
  use_pg_rewind: true
  basebackup: {checkpoint: fast}
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  parameters: {unix_socket_directories: "", wal_keep_size: 128MB}
  pg_hba: [host all all 127.0.0.0/8 trust, host replication all 127.0.0.0/8 trust]
END
HOME=$PWD exec patroni patroni.yaml
