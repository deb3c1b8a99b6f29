#!/bin/sh
# Mounts the data directory at another path, as a container runtime does, and runs a command with that path.
# It must start in a mount namespace of its own.
set -e
echo "name $TERN_MEMBER" >"$TERN_DATA_DIR/settings" || true
mkdir -p "$TOY_HOME/volume"
mount --bind "$TERN_DATA_DIR" "$TOY_HOME/volume"
exec "$@" "$TOY_HOME/volume"
