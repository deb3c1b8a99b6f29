#!/usr/bin/env python3
"""Times tern merge on 10,000 and on 100,000 records in ten shards, and fails if the ratio is above 12.

The records are copies of one real run. A tenth of them are Violated, with one of five symptoms.
"""
import argparse
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import tempfile
import time

from cluster import refuse

SMALL, LARGE = 10_000, 100_000
SHARDS, SYMPTOMS, ROUNDS, RATIO_MAX = 10, 5, 3, 12


def write_shard(template: pathlib.Path, folder: pathlib.Path, number: int, records: int) -> None:
    report = json.loads((template / "set.json").read_text())
    seeds = range(number, records + 1, SHARDS)
    runs = [{**report["runs"][0], "seed": seed, "number": seed, "verdict": "holds", "directory": None} for seed in seeds]
    findings = []
    for index in range(SYMPTOMS):
        symptom, directory = f"symptom-{index}", f"findings/{index + 1}-symptom"
        violated = runs[index::10 * SYMPTOMS]
        for run in violated:
            run.update(verdict="violated", violations=[symptom], sentence=f"Seed {run['seed']} has {symptom}.")
        findings.append({
            "symptom": symptom, "kinds": [symptom], "sentence": violated[0]["sentence"], "directory": directory,
            "seeds": [run["seed"] for run in violated], "foundAfter": number, "replays": 0, "reproduced": 0,
        })
        (folder / directory).mkdir(parents=True)
        shutil.copy(template / "experiments/seed-1.yaml", folder / directory / "experiment.yaml")
    report.update(runs=runs, planned=len(runs), findings=findings)
    report["search"]["shard"] = {"number": number, "count": SHARDS}
    report["search"]["settings"]["last seed"] = str(records)
    (folder / "set.json").write_text(json.dumps(report))


def time_merge(tern: str, shards: pathlib.Path, records: int) -> float:
    out = shards.with_name("merged")
    began = time.monotonic()
    merge = subprocess.run([tern, "merge", *sorted(shards.iterdir()), "--out", out], cwd=shards.parent,
                           capture_output=True, text=True, check=False)
    seconds = time.monotonic() - began
    if merge.returncode != 1:
        refuse(f"tern merge exited with {merge.returncode} instead of 1: {merge.stderr}", 1)
    report = json.loads((out / "set.json").read_text())
    if len(report["runs"]) != records or len(report["findings"]) != SYMPTOMS:
        refuse(f"the merge of {records:,} records is wrong: {report['sentence']}", 1)
    shutil.rmtree(out)
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tern", type=os.path.abspath)
    tern = parser.parse_args().tern
    times: dict[int, list[float]] = {SMALL: [], LARGE: []}
    with tempfile.TemporaryDirectory(prefix="merge-speed-") as directory:
        scratch = pathlib.Path(directory)
        options = "--store tern --seeds 1 --shrink-for 0s --replays 0 --out template".split()
        search = subprocess.run([tern, "explore", *options], cwd=scratch, capture_output=True, text=True, check=False)
        if search.returncode != 0:
            refuse(f"the run to copy did not hold: {search.stdout}{search.stderr}")
        for records in times:
            for number in range(1, SHARDS + 1):
                write_shard(scratch / "template", scratch / f"{records}/{number}", number, records)
        # The sizes alternate, so that other load on the machine slows both.
        for _ in range(ROUNDS):
            for records, samples in times.items():
                samples.append(time_merge(tern, scratch / str(records), records))
    for records, samples in times.items():
        print(f"{records:,} records: median {statistics.median(samples):.2f} s, {min(samples):.2f} to {max(samples):.2f} s")
    ratio = statistics.median(times[LARGE]) / statistics.median(times[SMALL])
    print(f"ratio: {ratio:.1f}")
    if ratio > RATIO_MAX:
        refuse(f"the ratio is above {RATIO_MAX}", 1)


if __name__ == "__main__":
    main()
