#!/bin/sh
# The first server starts as the primary. Redis rewrites its configuration after a failover.
cd "$TERN_DATA_DIR" || exit
first=${TERN_ADDRESSES_REDIS%%,*}
if [ ! -e redis.conf ]; then
    printf '%s\n' "bind $TERN_ADDRESS" "protected-mode no" "appendonly yes" "appendfsync always" \
        "repl-diskless-sync-delay 0" >redis.conf
    [ "$TERN_ADDRESS" = "$first" ] || echo "replicaof $first 6379" >>redis.conf
fi
exec redis-server "$PWD/redis.conf"
