#!/bin/sh
# A CI job. It fails unless both verdicts are Holds, and leaves its reports in ./tern-results.
here=$(dirname "$0")
status=0
tern run "$here/limits.yaml" --repeat 5 --out tern-results/failover || status=$?
tern run app-failover --out tern-results/service -- python3 "$here/../election/fenced.py" || status=$?
exit "$status"
