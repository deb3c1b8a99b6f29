#!/bin/sh
# Runs a command without exec, so that its death by the signal N becomes the status 128 + N.
# If the first argument is "forwards", the script passes SIGTERM on and waits. Otherwise it dies of that signal.
mode=$1
shift
"$@" &
child=$!
if [ "$mode" = forwards ]; then
    trap 'interrupted=yes; kill -TERM "$child" 2>/dev/null' TERM
fi
wait "$child"
status=$?
if [ -n "${interrupted-}" ] && [ "$status" = 143 ]; then
    wait "$child"
    status=$?
    # The first wait had already collected the child.
    [ "$status" != 127 ] || status=143
fi
exit "$status"
