#!/bin/bash
# Runs one shard of a search on each host, fetches them, and merges them. The same command resumes it.
#   parallel.sh search host1,host2,host3,host4 --store etcd --seeds 1.. --for 30m
# The hosts need tern, the store and rsync. This machine needs tern, rsync and GNU parallel.
set -eu
[ $# -ge 3 ] || { echo "usage: $0 FOLDER HOST,... EXPLORE-OPTION..." >&2; exit 64; }
folder=$1
IFS=, read -ra hosts <<<"$2"
shift 2
mkdir -p "$folder"

# {} is a host and {#} its number. --sshlogin would choose any free host, which may not have the shard to resume.
# A failure does not end the script: a finding exits with 1, and the merge names what is missing.
for_each_host() { parallel --jobs "${#hosts[@]}" --tag --line-buffer --quote "$@" ::: "${hosts[@]}" || true; }

# With -tt, a shard stops when its connection closes.
for_each_host --joblog "$folder/jobs.log" ssh -tt {} \
    "tern explore --shard {#}/${#hosts[@]} --out ${folder@Q}/shard-{#} --resume ${*@Q}"
# The folders may hold an earlier search, whose verdict must not pass for this one's.
if cut -f7 "$folder/jobs.log" | grep -qx 64; then
    echo "A shard refused the options, so nothing was merged." >&2
    exit 64
fi
for_each_host rsync --archive --delete "{}:$folder/shard-{#}/" "$folder/shard-{#}"
exec tern merge "$folder"/shard-*
