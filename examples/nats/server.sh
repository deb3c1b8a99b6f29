#!/bin/sh
# Starts one server. --sync=TIME or --sync=always sets JetStream's sync_interval.
option=${1---sync=2m}
cd "$TERN_DATA_DIR" || exit
cat >nats.conf <<END
server_name: $TERN_MEMBER
listen: "$TERN_ADDRESS:4222"
jetstream {store_dir: "$PWD", sync_interval: "${option#--sync=}"}
cluster {
  name: example
  listen: "$TERN_ADDRESS:6222"
  routes: [$(echo "$TERN_ADDRESSES_NATS" | sed 's|[0-9.][0-9.]*|"nats://&:6222"|g')]
}
END
PATH=$PATH:/usr/sbin exec nats-server --config nats.conf
