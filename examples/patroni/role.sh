#!/bin/sh
# Prints the member's role, and fails only if that is unknown.
# Patroni stops PostgreSQL to demote it, so a server that is down or refuses sessions is no primary.
answer=$(psql -XAtw -h "$TERN_ADDRESS" -U postgres \
    -c "select case when pg_is_in_recovery() then 'replica' else 'primary' end" 2>&1)
case $answer in
primary | replica) echo "$answer" ;;
*"the database system is "* | *"Connection refused"*) echo stopped ;;
*) echo "$answer" >&2 && exit 1 ;;
esac
