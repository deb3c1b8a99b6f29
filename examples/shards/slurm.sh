#!/bin/bash
# Submits a search as a Slurm array, and a job that merges its shards. The same command resumes it.
#   slurm.sh search 4 --store etcd --seeds 1.. --for 30m
# The nodes need tern and the store, and must share the current directory.
set -eu
[ $# -ge 3 ] || { echo "usage: $0 FOLDER SHARDS EXPLORE-OPTION..." >&2; exit 64; }
folder=$1 shards=$2
shift 2
mkdir -p "$folder"
rm -f "$folder/refused"

array=$(sbatch --parsable --job-name=tern-explore --array="1-$shards" --cpus-per-task=2 --requeue \
    --output="$folder/explore-%a.log" --open-mode=append /dev/stdin "$folder" "$shards" "$@" <<'END'
#!/bin/bash
tern explore --jobs "$SLURM_CPUS_PER_TASK" \
    --shard "$SLURM_ARRAY_TASK_ID/$2" --out "$1/shard-$SLURM_ARRAY_TASK_ID" --resume "${@:3}"
status=$?
[ $status != 64 ] || touch "$1/refused"
exit $status
END
)

# A shard with a finding exits with 1, so afterok would never start the merge.
sbatch --job-name=tern-merge --dependency="afterany:${array%;*}" \
    --output="$folder/merge.log" /dev/stdin "$folder" <<'END'
#!/bin/bash
# The folders may hold an earlier search, whose verdict must not pass for this one's.
[ ! -e "$1/refused" ] || { echo "A shard refused the options, so nothing was merged."; exit 64; }
exec tern merge "$1"/shard-*
END
