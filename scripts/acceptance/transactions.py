#!/usr/bin/env python3
"""Acceptance checks of the workload append on real databases.

postgres-bug needs --old-postgres. The others need the packages that docs/lab/transactions.md lists.
levels and galera only print the strongest level of each run.
"""
import argparse
import json
import os
import pathlib
import subprocess
import sys

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples"
CHECKS = ["postgres-bug", "postgres", "mariadb", "stores", "galera", "levels"]
SNAPSHOT_FLAG = "--flag=innodb-snapshot-isolation="


class Trials:
    def __init__(self, tern: str, runs: int) -> None:
        self.tern = tern
        self.runs = runs
        self.failures: list[str] = []

    def run(self, experiment: str, *options: str, binaries: str | None = None) -> tuple[str, str]:
        """Returns the verdict and the strongest level."""
        file = str(EXAMPLES / experiment) if "/" in experiment else experiment
        path = os.pathsep.join(filter(None, [binaries, os.environ["PATH"]]))
        result = subprocess.run([self.tern, "run", file, *options, "-o", "json"], env={**os.environ, "PATH": path},
                                capture_output=True, text=True, check=False)
        if result.returncode not in (0, 1, 2):
            sys.exit(f"FAILED: {experiment} did not run: {result.stderr}")
        document = json.loads(result.stdout)
        level = next(each["observed"] for each in document["expectations"] if each["name"] == "isolation")
        print(f"{' '.join([experiment, *options])}: strongest level {level}. {document['sentence']}", flush=True)
        return document["verdict"], level

    def expect_holds(self, experiment: str, *options: str) -> None:
        verdicts = [self.run(experiment, *options)[0] for _ in range(self.runs)]
        if set(verdicts) != {"holds"}:
            self.failures.append(f"{experiment} {options}: {verdicts}")

    def expect_only(self, level: str, experiment: str, *options: str, binaries: str | None = None) -> None:
        """Nine runs of ten must be Violated, with this strongest level."""
        results = [self.run(experiment, *options, binaries=binaries) for _ in range(self.runs)]
        if 10 * results.count(("violated", level)) < 9 * self.runs:
            self.failures.append(f"{experiment} {options}: {results}")

    def check(self, name: str, old_postgres: str | None) -> None:
        if name == "postgres-bug":
            self.expect_only("snapshot", "postgres/isolation.yaml", "--duration=60s", binaries=old_postgres)
        elif name == "postgres":
            self.expect_holds("postgres/isolation.yaml")
            self.expect_holds("postgres/kills.yaml")
        elif name == "mariadb":
            self.expect_only("read-committed", "mariadb/isolation.yaml", SNAPSHOT_FLAG + "OFF")
            self.expect_holds("mariadb/isolation.yaml", SNAPSHOT_FLAG + "ON")
        elif name == "stores":
            self.expect_holds("append", "--store=etcd")
            self.expect_holds("append", "--store=tern")
        elif name == "galera":
            for option in SNAPSHOT_FLAG + "OFF", SNAPSHOT_FLAG + "ON", "--setting=isolation=serializable":
                self.run("mariadb/galera.yaml", option)
        else:
            for system in "postgres", "mariadb":
                for level in "read-uncommitted", "read-committed", "repeatable-read", "serializable":
                    self.run(f"{system}/isolation.yaml", f"--setting=isolation={level}", "--duration=10s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tern")
    parser.add_argument("--only", action="append", choices=CHECKS, help="repeatable; by default all, but postgres-bug only with --old-postgres")
    parser.add_argument("--runs", type=int, default=10)
    parser.add_argument("--old-postgres", type=os.path.abspath, help="the directory with initdb of PostgreSQL 12.3")
    options = parser.parse_args()
    names = options.only or [name for name in CHECKS if name != "postgres-bug" or options.old_postgres]
    if options.runs < 1:
        parser.error("--runs must be at least 1")
    if "postgres-bug" in names and not options.old_postgres:
        parser.error("the check postgres-bug needs --old-postgres")
    trials = Trials(options.tern, options.runs)
    for name in names:
        trials.check(name, options.old_postgres)
    if trials.failures:
        sys.exit("\n".join(f"FAILED: {failure}" for failure in trials.failures))


if __name__ == "__main__":
    main()
