#!/bin/sh
# Succeeds if the member has received the primary's log up to its present end.
set -eu
[ "$TERN_MEMBER" != "$TERN_LEADER" ] || exit 0
ask() { psql -XAtw -U postgres -h "$1" -c "select $2"; }
end=$(ask "$TERN_LEADER_ADDRESS" 'pg_current_wal_flush_lsn()')
[ "$(ask "$TERN_ADDRESS" "pg_last_wal_receive_lsn() >= '$end'")" = t ] || { echo "it is behind $end" >&2; exit 1; }
