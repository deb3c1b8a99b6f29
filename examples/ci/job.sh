#!/bin/sh
# A CI job. It fails unless both verdicts are Holds, and leaves its results in ./tern-results.
# Upload only tern-results/reports: the other files can hold keys, data and the values of variables.
# The results of an earlier job move to ./tern-results.N, with the first free number.
here=$(dirname "$0")
if [ -e tern-results/failover ] || [ -e tern-results/service ]; then
    number=1
    while [ -e "tern-results.$number" ]; do number=$((number + 1)); done
    # The directory itself stays, because it may be a mount point.
    mkdir "tern-results.$number" || exit 3
    for result in tern-results/failover tern-results/service tern-results/reports; do
        [ ! -e "$result" ] || mv "$result" "tern-results.$number" || exit 3
    done
fi
status=0
tern run "$here/limits.yaml" --store etcd --repeat 5 --out tern-results/failover || status=$?
tern run app-failover --store etcd --out tern-results/service -- python3 "$here/../election/fenced.py" || status=$?
mkdir -p tern-results/reports && cd tern-results || exit 3
find failover service \( -name report.html -o -name summary.md -o -name junit.xml \) \
    -exec cp --parents -t reports {} +
exit "$status"
