"""The toy's sets as a user-defined workload. Its arguments are generate or check, and the flaw of these programs."""
import itertools
import json
import os
import random
import sys
import time

KEYS = ("s0", "s1", "s2")
# They do the same, but one can fail while the other works.
ADDS = ("add", "insert")
# The generator's flaw shows after so many requests.
SOUND_REQUESTS = 40


def say(**line: object) -> None:
    print(json.dumps(line), flush=True)


def generate(flaw: str, is_asked: bool) -> None:
    generator = random.Random(os.environ["TERN_SEED"])
    for number in itertools.count():
        if is_asked:
            json.loads(sys.stdin.readline())
        if number == SOUND_REQUESTS and flaw == "generator-dies":
            sys.exit("no more ideas")
        if number == SOUND_REQUESTS and flaw == "generator-stalls":
            time.sleep(3)
        key = generator.choice(KEYS)
        if generator.random() < 0.75:
            say(op=generator.choice(ADDS), key=key, value=f"0.{number}")
        else:
            say(op="list", key=key, readOnly=True)


def check(flaw: str) -> None:
    operations = list(map(json.loads, sys.stdin))
    due = ("ok", "unknown") if flaw == "checker-trusts-unknown" else ("ok",)
    if flaw == "checker-is-silent":
        return
    for key in KEYS:
        own = [operation for operation in operations if operation["key"] == key]
        finals = [operation for operation in own if operation["phase"] == "final" and operation["outcome"] in due]
        present = {value for final in finals for value in final["value"] or []}
        lost = [add["id"] for add in own
                if add["op"] in ADDS and add["outcome"] in due and add["request"]["value"] not in present]
        if lost:
            say(violated="kept", text=f"{key} lacks {len(lost)}.", witness=[lost[0], *(final["id"] for final in finals)])
        else:
            say(checked="kept")
    match flaw:
        case "checker-crashes":
            sys.exit("out of patience")
        case "checker-hangs":
            time.sleep(600)
        case "checker-cites-nothing":
            say(violated="order", witness=[10**9])
        case "checker-cannot-decide":
            say(undecided="order", text="too hard")


if __name__ == "__main__":
    if sys.argv[1] == "generate":
        generate(sys.argv[2], is_asked=sys.argv[3] == "True")
    else:
        check(sys.argv[2])
