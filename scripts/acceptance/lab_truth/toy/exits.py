"""The ways in which a member ends by itself. It first logs why, and whether it means to."""
import os
import resource
import signal
import traceback

from .shared import FOLDER, HABITS, note

PANIC = "panic: runtime error: index out of range [3] with length 3\n\ngoroutine 1 [running]:\nmain.catchUp()"


def planted_error() -> str:
    """A real traceback. This function's name tells it from that of a bug in the toy."""
    try:
        raise ConnectionRefusedError(111, "Connection refused")
    except OSError:
        return traceback.format_exc().rstrip()


def say(text: str) -> None:
    os.write(2, f"{text}\n".encode())


def end(cause: str, manner: int | str, message: str, is_intended: bool) -> None:
    """The manner is an exit status, the name of a signal, `exception` or `panic`."""
    # This comes first, because a panic that a kill cuts short is still a crash.
    note("exit", cause=cause, manner=manner, intended=is_intended)
    if manner == "exception":
        say(planted_error())
    elif manner == "panic":
        say(PANIC)
    elif isinstance(manner, int):
        say(message)
    if isinstance(manner, str) and manner.startswith("SIG"):
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        signal.signal(signal.Signals[manner], signal.SIG_DFL)
        signal.raise_signal(signal.Signals[manner])
    os._exit(manner if isinstance(manner, int) else {"exception": 1, "panic": 2}[manner])


def leave(cause: str, message: str) -> None:
    # No program reports success when it refuses its files.
    manner = HABITS["leavesWith"] or int(cause == "damagedFiles")
    end(cause, manner, message, is_intended=True)


def is_first(name: str) -> bool:
    """True once in a run, so that the cluster can recover."""
    try:
        os.mkdir(f"{FOLDER}/{name}")
    except FileExistsError:
        return False
    except InterruptedError:
        # Under disk faults a signal can interrupt this call, which Python does not repeat.
        return is_first(name)
    return True


def risk_accident(cause: str) -> None:
    if HABITS["accident"] == cause and is_first("accident"):
        end(cause, HABITS["crashesWith"], "error: inconsistent state", is_intended=False)
