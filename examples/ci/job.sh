#!/bin/sh
# A CI job. It fails unless both verdicts are Holds, and leaves its reports in ./tern-results.
# The results of an earlier job move to ./tern-results.N, with the first free number.
here=$(dirname "$0")
if [ -e tern-results/failover ] || [ -e tern-results/service ]; then
    number=1
    while [ -e "tern-results.$number" ]; do number=$((number + 1)); done
    # The directory itself stays, because it may be a mount point.
    mkdir "tern-results.$number" || exit 3
    for result in tern-results/failover tern-results/service; do
        [ ! -e "$result" ] || mv "$result" "tern-results.$number" || exit 3
    done
fi
status=0
tern run "$here/limits.yaml" --repeat 5 --out tern-results/failover || status=$?
tern run app-failover --out tern-results/service -- python3 "$here/../election/fenced.py" || status=$?
exit "$status"
