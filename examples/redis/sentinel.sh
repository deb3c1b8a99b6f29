#!/bin/sh
cd "$TERN_DATA_DIR" || exit
[ -e sentinel.conf ] || cat >sentinel.conf <<END
bind $TERN_ADDRESS
sentinel monitor main ${TERN_ADDRESSES_REDIS%%,*} 6379 2
sentinel down-after-milliseconds main 1000
sentinel failover-timeout main 2000
END
exec redis-server "$PWD/sentinel.conf" --sentinel
