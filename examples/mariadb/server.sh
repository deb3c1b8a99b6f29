#!/bin/sh
# Starts MariaDB, with Galera if the service has several members. Arguments are options of mariadbd.
set -e

# MariaDB refuses to run as root. In a user namespace, the same account has another ID.
[ "$(id -u)" != 0 ] || exec unshare --user --map-user=nobody --map-group="$(id -g nobody)" "$0" "$@"
installer=$(command -v mariadb-install-db) || { echo "mariadb-install-db is not on the PATH" >&2; exit 1; }
prefix=$(dirname "$(dirname "$(realpath "$installer")")")
data=$TERN_DATA_DIR/data
# A starting server deletes all temporary tables in this directory, also those of other servers.
export TMPDIR="$TERN_DATA_DIR/tmp"
mkdir -p "$TMPDIR"
action=found
set -- --basedir="$prefix" --datadir="$data" --innodb-log-file-size=16M \
    --bind-address="$TERN_ADDRESS" --socket=socket --skip-grant-tables --skip-name-resolve "$@"

if [ "$TERN_ADDRESS" != "$TERN_ADDRESSES_DB" ]; then
    set -- --wsrep-on --wsrep-provider="$prefix/lib/galera/libgalera_smm.so" --wsrep-provider-options=gcache.size=16M \
        --wsrep-cluster-address="gcomm://$TERN_ADDRESSES_DB" --wsrep-node-address="$TERN_ADDRESS" \
        --binlog-format=ROW --innodb-autoinc-lock-mode=2 "$@"
    # A position is UUID:NUMBER. A member without data ranks below Galera's undefined number, -1.
    position=:-2
    if [ -d "$data/tern" ] && [ ! -e "$data/sst_in_progress" ]; then
        log=$("$prefix/sbin/mariadbd" --no-defaults "$@" --wsrep-recover 2>&1) || true
        position=$(echo "$log" | sed -n 's/.*Recovered position: *\([^ ,]*\).*/\1/p')
        [ -n "$position" ] || { echo "$log" >&2; exit 1; }
        set -- "$@" --wsrep-start-position="$position"
    fi
    action=$(/usr/bin/python3 "$(dirname "$0")/founder.py" "${position#*:}")
    if [ "$action" = found ]; then
        [ ! -f "$data/grastate.dat" ] || sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$data/grastate.dat"
        rm -f "$data/gvwstate.dat"
        set -- "$@" --wsrep-new-cluster
    fi
fi

# The first founder creates the data. The others copy its state.
if [ "$action" = found ] && [ ! -d "$data/tern" ]; then
    "$installer" --no-defaults --basedir="$prefix" --datadir="$data" --innodb-log-file-size=16M >/dev/null
    "$prefix/sbin/mariadbd" --no-defaults --basedir="$prefix" --datadir="$data" --innodb-log-file-size=16M --bootstrap <<END
create database tern;
create table tern.lists (name varchar(64) primary key, elements longtext) engine = InnoDB;
END
fi
mkdir -p "$data"
exec "$prefix/sbin/mariadbd" --no-defaults "$@"
