"""The last lines of a test run: the skips, the repetitions, the failures and the totals."""
from batches import suite_of
from lists import SKIPS, Entry
from results import Result

# The reasons for a skip that TERN_TEST_PRIVILEGED forbids.
PRIVILEGES = ("needs root", "needs a private systemd", "needs kube-apiserver")


class Summary:
    def __init__(self, results: list[Result], permitted: list[Entry], is_privileged: bool) -> None:
        self.passed = sum(len(result.passed()) for result in results)
        self.repeated = [test for result in results for test in result.late_tests()]
        self.failures = [failure for result in results for failure in result.failures()]
        # The tests by the reason of their skip.
        self.skipped: dict[str, list[str]] = {}
        for result in results:
            for test, reason in result.skips().items():
                self.add_skip(test, reason, permitted, is_privileged)

    def add_skip(self, test: str, reason: str | None, permitted: list[Entry], is_privileged: bool) -> None:
        headings = [entry.heading for entry in permitted if test.startswith(entry.start)]
        if reason is None:
            reason = f"{' or '.join(headings) or 'no reason'}, in some cases"
        else:
            headings = [heading for heading in headings if reason.startswith(heading)]
        if not headings:
            self.failures.append(f"{test} was skipped ({reason}), which {SKIPS} does not permit")
        elif is_privileged and any(heading in PRIVILEGES for heading in headings):
            self.failures.append(f"{test} was skipped ({reason}), which TERN_TEST_PRIVILEGED forbids")
        else:
            self.skipped.setdefault(reason, []).append(test)

    @property
    def is_success(self) -> bool:
        return self.passed > 0 and not self.failures

    def lines(self) -> list[str]:
        lines = [] if self.passed or self.failures else ["FAILED: every selected test was skipped"]
        for reason, tests in sorted(self.skipped.items()):
            suites = ", ".join(sorted(set(map(suite_of, tests))))
            lines.append(f"skipped {len(tests)} ({reason}): {suites}")
        lines += [f"repeated after a late lab: {test}" for test in self.repeated]
        lines += [f"FAILED: {failure}" for failure in self.failures]
        skipped = sum(map(len, self.skipped.values()))
        return [*lines, f"{self.passed} passed, {len(self.failures)} failed, {skipped} skipped, {len(self.repeated)} repeated"]
