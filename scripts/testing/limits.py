"""Ends a test process that is in an endless loop."""
import contextlib
import os
import pathlib
import re
import subprocess
import time

MEMORY_GIB_MAX = 4


def heap_gib(pid: int) -> float:
    found = re.search(r"RssAnon:\s*(\d+) kB", pathlib.Path(f"/proc/{pid}/status").read_text(encoding="utf-8"))
    return int(found[1]) / 2**20 if found else 0


def wait(process: subprocess.Popen[bytes], events: str, silent_seconds_max: float) -> str | None:
    """Waits for the process, which appends to the file `events`. Returns the limit at which it was killed, if any."""
    while True:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(1)
            return None
        if heap_gib(process.pid) > MEMORY_GIB_MAX:
            limit = f"{MEMORY_GIB_MAX} GiB of memory"
        elif time.time() - os.path.getmtime(events) > silent_seconds_max:
            limit = f"{silent_seconds_max:.0f} s for one test"
        else:
            continue
        process.kill()
        process.wait()
        return limit
