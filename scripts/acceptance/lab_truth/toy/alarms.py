"""Log lines that sound like a crash, or like a fault of the machine, and mean nothing."""
from .exits import planted_error, say
from .shared import HABITS

LINES = {
    "panic": "panic: recovered in the handler of a request",
    "precondition": "client 17: 412 Precondition failed, the revision has changed",
    "address": "debug port: bind: address already in use",
}


def log_alarm() -> None:
    if name := HABITS["alarm"]:
        say(f"{planted_error() if name == 'traceback' else LINES[name]}\nthe error was handled\nstill serving")
