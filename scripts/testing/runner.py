"""Runs batches side by side, and reports progress and failures on standard error as they happen."""
import concurrent.futures
import os
import re
import subprocess
import sys
import tempfile
import time

import limits
from batches import Batch, suite_of
from results import Result

CORES = len(os.sched_getaffinity(0))
PROGRESS_SECONDS = 15


def report(*lines: str) -> None:
    print(*lines, sep="\n", file=sys.stderr, flush=True)


def isolation() -> list[str]:
    """The command prefix for a new network namespace; empty if this machine allows none."""
    loopback = ["--net", "sh", "-c", 'PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec "$@"', "sh"]
    prefix = ["unshare", *loopback]
    if os.geteuid() != 0:
        prefix = ["unshare", "--map-current-user", "--keep-caps", *loopback,
                  "setpriv", "--inh-caps=-all", "--ambient-caps=-all"]
    return prefix if subprocess.run([*prefix, "true"], capture_output=True, check=False).returncode == 0 else []


class Runner:
    def __init__(self, program: str, timeout: float) -> None:
        self.timeout = timeout
        self.command = [program, "--testing-library", "swift-testing"]
        listing = subprocess.check_output([*self.command, "--list-tests"], encoding="utf-8")
        # The list adds the source location to a name that another target has too.
        self.tests = [re.sub(r"/[^/]+\.swift:\d+:\d+$", "", line) for line in listing.splitlines()]
        self.isolation = isolation()
        self.results: list[Result] = []
        self.start = time.monotonic()

    def run(self, batches: list[Batch], jobs: int) -> None:
        """Runs the batches, and then repeats each test with a late lab, alone."""
        if not self.isolation:
            report("tests: cannot create a network namespace; running one batch at a time")
            jobs = 1
        self.run_together(batches, jobs, is_repetition=False)
        repetitions = [Batch([test]) for result in self.results for test in result.late_tests()]
        self.run_together(repetitions, jobs=1, is_repetition=True)

    def run_together(self, batches: list[Batch], jobs: int, is_repetition: bool) -> None:
        """Batches with processes wait a lot and have deadlines. The others only compute, and take the idle time."""
        waiting = concurrent.futures.ThreadPoolExecutor(jobs)
        computing = concurrent.futures.ThreadPoolExecutor(min(jobs, CORES))
        pending = {}
        for batch in batches:
            is_background = jobs > 1 and not batch.has_processes
            pool = computing if is_background else waiting
            pending[pool.submit(self.run_batch, batch, is_background, is_repetition)] = batch
        total = sum(len(batch.tests) for batch in batches)
        try:
            while pending:
                for future in concurrent.futures.wait(pending, PROGRESS_SECONDS).done:
                    del pending[future]
                    self.add(future.result())
                if pending:
                    done = total - sum(len(batch.tests) for batch in pending.values())
                    self.report_progress(f"{done} of {total} {'repeated' if is_repetition else 'done'}",
                                         oldest=next(iter(pending.values())))
        finally:
            for pool in (waiting, computing):
                pool.shutdown(wait=False, cancel_futures=True)

    def run_batch(self, batch: Batch, is_background: bool, is_repetition: bool) -> Result:
        suites = sorted(set(map(suite_of, batch.tests)))
        selection = ["--filter", f"^(?:{'|'.join(map(re.escape, suites))})(?:/|$)"]
        for test in self.tests:
            if suite_of(test) in suites and test not in batch.tests:
                selection += ["--skip", f"^{re.escape(test)}"]
        priority = ["nice", "-n", "19"] if is_background else []
        # A pipe would stay open as long as any process that a test leaves behind.
        with (tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as log,
              tempfile.NamedTemporaryFile("r", encoding="utf-8", errors="replace") as events):
            command = [*priority, *self.isolation, *self.command, "--no-parallel", *selection,
                       "--event-stream-version", "6.3", "--event-stream-output-path", events.name]
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            exceeded_limit = limits.wait(process, events.name, self.timeout)
            log.seek(0)
            return Result(batch, process.returncode, log.read(), events.read(), is_repetition, exceeded_limit)

    def add(self, result: Result) -> None:
        self.results.append(result)
        for test in result.late_tests():
            report(f"tests: will repeat {test}", *result.issues()[test])
        if failures := result.failures():
            report(*(f"FAILED: {failure}" for failure in failures), *result.excerpt())

    def report_progress(self, count: str, oldest: Batch) -> None:
        failed = sum(len(result.failures()) for result in self.results)
        minutes, seconds = divmod(int(time.monotonic() - self.start), 60)
        report(f"tests: {count}, {failed} failed, {minutes}:{seconds:02} elapsed, at {suite_of(oldest.tests[0])}")
