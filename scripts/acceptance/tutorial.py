#!/usr/bin/env python3
"""Follows a tutorial in an empty folder, in one shell, and compares the output with the page.

A code block after "Save this as `NAME`:" is a file. Any other `sh` block is executed. Each command must succeed,
unless its comment says "exits with STATUS". The lines of a `text` block must appear, in order, in the output of the
commands before it. Numbers, times, spacing and the name of an elected leader may differ, and "…" stands for any text.
"""
import argparse
import dataclasses
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

BLOCK = re.compile(r"(?:Save this as `([^`]+)`:\n\n)?^```(\w*)\n(.*?)^```", re.MULTILINE | re.DOTALL)
TIME = r"(?:under |up to |over )?[\d.]+ [mµ]?s\b"
FIGURE = re.compile(rf"\b(?:{TIME}(?: to {TIME})?|\d[\d,]*)")
LEADER = re.compile(r"\bn\d+ leads\b")
SECONDS_MAX = 1200


@dataclasses.dataclass
class Step:
    script: str
    expected: list[str] = dataclasses.field(default_factory=list)


def read_steps(page: pathlib.Path) -> list[Step]:
    steps = []
    for name, language, text in BLOCK.findall(page.read_text(encoding="utf-8")):
        if name:
            steps.append(Step(f"printf %s {shlex.quote(text)} >{shlex.quote(name)}\n"))
        elif language == "sh":
            steps.append(Step(re.sub(r"# exits with (\d+)", r"&& exit 1 || test $? = \1", text)))
        elif language == "text" and steps:
            steps[-1].expected += text.splitlines()
        else:
            sys.exit(f"tutorial: this block is no file, command or output:\n{text}")
    if not steps:
        sys.exit(f"tutorial: {page} has no commands")
    return steps


def without_figures(line: str) -> str:
    return FIGURE.sub("N", LEADER.sub("N leads", " ".join(line.split())))


def first_missing(expected: list[str], output: str) -> str | None:
    remaining = map(without_figures, output.splitlines())
    for line in expected:
        if line.strip() in ("", "…"):
            continue
        pattern = ".*".join(map(re.escape, without_figures(line).split("…")))
        if not any(re.fullmatch(pattern, candidate) for candidate in remaining):
            return line
    return None


def follow(steps: list[Step], programs: pathlib.Path, home: pathlib.Path) -> None:
    variables = {"PATH": f"{programs}:{os.environ['PATH']}:{home}/bin", "HOME": str(home), "LC_ALL": "C.UTF-8"}
    # The lab finds the releases of etcd in the cache of the real home.
    variables["XDG_CACHE_HOME"] = os.environ.get("XDG_CACHE_HOME") or str(pathlib.Path.home() / ".cache")
    (home / "bin").mkdir()
    (home / "work").mkdir()
    # Debian's redis-server is a link to this program of redis-tools, a package that starts no service.
    if redis := shutil.which("redis-check-rdb"):
        (home / "bin/redis-server").symlink_to(redis)
    script = "".join(f'exec >"$HOME/{index}.out" 2>&1\n{step.script}' for index, step in enumerate(steps))
    try:
        shell = subprocess.run(["timeout", str(SECONDS_MAX), "bash", "-eo", "pipefail", "-c", script],
                               cwd=home / "work", env=variables, stdin=subprocess.DEVNULL, check=False)
    finally:
        subprocess.run([programs / "tern", "down", "--all"], env=variables, capture_output=True, check=False)
    for index, step in enumerate(steps):
        output = (home / f"{index}.out").read_text(encoding="utf-8", errors="replace")
        print(output, end="", flush=True)
        if shell.returncode != 0 and not (home / f"{index + 1}.out").exists():
            sys.exit(f"tutorial: a command of this block ended with an unexpected status:\n{step.script}")
        if missing := first_missing(step.expected, output):
            sys.exit(f"tutorial: the output lacks this line of the page:\n{missing}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=pathlib.Path, help="the folder with tern")
    parser.add_argument("page", type=pathlib.Path)
    arguments = parser.parse_args()
    for path in (arguments.programs / "tern", arguments.page):
        if not path.is_file():
            parser.error(f"{path} is no file")
    steps = read_steps(arguments.page)
    if any("tern units install" in step.script for step in steps) and not pathlib.Path("/run/with-systemd").is_dir():
        parser.error(f"{arguments.page} installs units; run this under scripts/with-systemd")
    with tempfile.TemporaryDirectory() as home:
        follow(steps, arguments.programs.resolve(), pathlib.Path(home))
    print(f"tutorial: all {len(steps)} steps of {arguments.page} went as printed")


if __name__ == "__main__":
    main()
