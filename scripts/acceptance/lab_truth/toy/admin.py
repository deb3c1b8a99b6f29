"""The toy's maintenance commands. The argument is the command's key in the cluster file."""
import glob
import os
import signal
import sys

from .client import Client
from .shared import ADDRESS, HABITS, NAME, RUN, Log, note, true_time
from .state import State


def contacts(address: str) -> set[str]:
    return set(Client().exchange(address, {"op": "contacts"}, true_time() + 0.5).get("members", []))


def change_members(command: str) -> None:
    state = State()
    others = state.members - {NAME}
    if HABITS["changeNeedsAll"] and not others <= contacts(os.environ["TERN_LEADER_ADDRESS"]):
        note("refusal", name=command)
        sys.exit("a member is unreachable")
    if HABITS["changeAnswer"] != "succeeds" and (NAME in state.members) == (command == "add"):
        sys.exit("nothing to change")
    note("command", name=command)
    state.propose(command, others=sorted(others))
    if HABITS["changeAnswer"] != "succeeds":
        note("lostAnswer", name=command)
        if HABITS["changeAnswer"] == "hangs":
            signal.pause()
        sys.exit("connection lost")


def check_caught_up() -> None:
    state = State()
    answer = {"outcome": "fail", "error": "no contact with the leader"}
    if state.leader in contacts(ADDRESS):
        answer = Client().exchange(ADDRESS, {"op": "catchUp"}, true_time() + 2)
    if answer["outcome"] != "ok":
        note("notCaughtUp")
        sys.exit(answer["error"])
    note("caughtUp", copies=[name for name in state.addresses if glob.glob(f"{RUN}/data/{name}/*/index")])


def checkpoint() -> None:
    note("command", name="checkpoint")
    answer = Client().exchange(ADDRESS, {"op": "checkpoint"}, true_time() + 5)
    if answer["outcome"] != "ok":
        note("commandFailure", name="checkpoint")
        sys.exit(answer["error"])


def main(command: str) -> None:
    match command:
        case "add" | "remove":
            change_members(command)
        case "members":
            print(*sorted(State().members))
        case "caughtUp":
            check_caught_up()
        case "checkpoint":
            checkpoint()
        case "moveLeader":
            note("command", name=command)
            Log("state").append(command)


if __name__ == "__main__":
    main(sys.argv[1])
