"""Runs the named checks of a script, each in a directory of its own, and prints a line for each."""
import argparse
import http.client
import resource
import shutil
import tempfile
from collections.abc import Callable

from cluster import AcceptanceError, CheckFailed
from storeclient import Unknown, grpc

Check = Callable[[argparse.Namespace, str], str]


def parser(description: str | None) -> argparse.ArgumentParser:
    result = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    result.add_argument("checks", nargs="*", metavar="CHECK", help="all by default")
    result.add_argument("--store", default="ternd", help="a name or a path")
    return result


def run(name: str, check: Check, options: argparse.Namespace) -> int:
    directory = tempfile.mkdtemp(prefix=f"accept-{name}-")
    try:
        print(f"{name}: ok: {check(options, directory)}", flush=True)
    except (CheckFailed, Unknown, grpc.RpcError, http.client.HTTPException) as error:
        print(f"{name}: FAILED: {error}; see {directory}", flush=True)
        return 1
    except (AcceptanceError, OSError) as error:
        print(f"{name}: not checked: {error}; see {directory}", flush=True)
        return 3
    shutil.rmtree(directory)
    return 0


def run_chosen(checks: list[Check], usage: argparse.ArgumentParser, options: argparse.Namespace) -> int:
    """Returns 0 if all passed, 1 if one failed, and 3 if one could not be checked."""
    named = {check.__name__.replace("_", "-"): check for check in checks}
    if unknown := [name for name in options.checks if name not in named]:
        usage.error(f"unknown check {unknown[0]}; the checks are {', '.join(named)}")
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    statuses = [run(name, named[name], options) for name in options.checks or named]
    return 1 if 1 in statuses else max(statuses)
