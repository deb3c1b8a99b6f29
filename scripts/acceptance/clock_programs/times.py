"""For each number of milliseconds on its input, prints its own time, that of its children, and the length of two waits."""
import ctypes
import multiprocessing
import os
import subprocess
import sys
import threading
import time

asked, answered = os.pipe(), os.pipe()
if os.fork() == 0:
    # A daemon that began before any jump, and has lost its session, its parent and its environment.
    os.setsid()
    if os.fork() != 0:
        os._exit(0)
    with open("/proc/self/stat") as status:
        first, last = map(int, status.read().split()[49:51])
    ctypes.memset(first, 0, last - first)
    os.close(asked[1])
    while os.read(asked[0], 1):
        os.write(answered[1], str(time.time()).encode())
    os._exit(0)


def sleep(seconds: float, ends: list[float]) -> None:
    time.sleep(seconds)
    ends.append(time.monotonic())


for line in sys.stdin:
    seconds = int(line) / 1000
    os.write(asked[1], b"?")
    child = subprocess.run(["/usr/bin/env", "-i", "/bin/date", "+%s"], capture_output=True, text=True, check=True)
    times = f"wall.own={time.time()} wall.fork={os.read(answered[0], 64).decode()} wall.exec={child.stdout.strip()}"
    start = time.monotonic()
    ends: list[float] = []
    sleeper = threading.Thread(target=sleep, args=[seconds, ends])
    sleeper.start()
    # This one has a deadline on the wall clock.
    multiprocessing.Semaphore(0).acquire(timeout=seconds)
    waited = time.monotonic() - start
    sleeper.join()
    print(f"{times} monotonic={start} until.semaphore={waited} wait.sleep={ends[0] - start}", flush=True)
