"""Measures and stops single threads of a child process."""
import contextlib
import ctypes
import os
import pathlib
from collections.abc import Iterator
from typing import NamedTuple

from cluster import AcceptanceError

LIBC = ctypes.CDLL(None, use_errno=True)
PTRACE_DETACH = 17
PTRACE_SEIZE = 0x4206
PTRACE_INTERRUPT = 0x4207
WAIT_ALL = 0x40000000


class Thread(NamedTuple):
    name: str
    nanoseconds: int


def threads(pid: int) -> dict[int, Thread]:
    """The name and CPU time of each thread, by its ID."""
    found = {}
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            nanoseconds = int((task / "schedstat").read_text().split()[0])
            found[int(task.name)] = Thread((task / "comm").read_text().strip(), nanoseconds)
    return found


def is_idle(pid: int) -> bool:
    """Whether all threads sleep, so that none runs or waits for a processor or the disk."""
    for thread in os.listdir(f"/proc/{pid}/task"):
        with (contextlib.suppress(FileNotFoundError, ProcessLookupError),
              open(f"/proc/{pid}/task/{thread}/stat", "rb", buffering=0) as stat):
            if not stat.read(100).rpartition(b") ")[2].startswith(b"S"):
                return False
    return True


def cpu_clock(pid: int) -> int:
    """The clock of a process's CPU time, which includes the threads that have ended."""
    clock = ctypes.c_int()
    if error := LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise AcceptanceError(f"cannot read the CPU time of process {pid}: {os.strerror(error)}")
    return clock.value


def ptrace(request: int, thread: int) -> None:
    if LIBC.ptrace(request, thread, None, None) != 0:
        raise AcceptanceError(f"cannot trace thread {thread}: {os.strerror(ctypes.get_errno())}")


@contextlib.contextmanager
def stopped(thread: int) -> Iterator[None]:
    """Stops one thread, while the rest of its process runs."""
    ptrace(PTRACE_SEIZE, thread)
    ptrace(PTRACE_INTERRUPT, thread)
    os.waitpid(thread, WAIT_ALL)
    try:
        yield
    finally:
        try:
            ptrace(PTRACE_DETACH, thread)
        except AcceptanceError:
            # The process has died, and cannot be reaped before its traced thread is.
            os.waitpid(thread, WAIT_ALL)


def anonymous_mebibytes(pid: int) -> float:
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return sum(int(status.split(f"\n{name}:")[1].split()[0]) for name in ("RssAnon", "VmSwap")) / 1024
