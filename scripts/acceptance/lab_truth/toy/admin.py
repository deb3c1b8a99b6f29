"""The toy's maintenance commands. The argument is the command's key in the cluster file."""
import sys
import time

from .client import Client
from .shared import ADDRESS, Log, note


def main(command: str) -> int:
    note("command", name=command)
    if command != "checkpoint":
        Log("state").append(command)
        return 0
    answer = Client().exchange(ADDRESS, {"op": command}, time.time() + 5)
    if answer["outcome"] == "ok":
        return 0
    note("commandFailure", name=command)
    print(answer["error"], file=sys.stderr)
    return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
