"""The result of a batch, from the output and the event stream of Swift Testing."""
import dataclasses
import functools
import json
import re

from batches import Batch

SUMMARY = re.compile(r"^\S+ Test run with (\d+) tests? .*(passed|failed) after", re.MULTILINE)
# The issue of a test that ended with the error of Tests/Support/LateRun.swift.
LATE_RUN = "Caught error: [late run]"


@dataclasses.dataclass
class Result:
    batch: Batch
    status: int
    log: str
    # The JSON lines of the event stream.
    events: str
    is_repetition: bool = False
    # The limit at which the runner killed the process.
    exceeded_limit: str | None = None

    @functools.cached_property
    def messages(self) -> list[tuple[str, str, str]]:
        """The test's ID, the kind and the first message of each event. The ID is empty outside a test."""
        found = []
        for line in self.events.split("\n")[:-1]:
            event = json.loads(line)["payload"]
            test = event.get("testID", "").rpartition("/")[0]
            text = "".join(message["text"] for message in event.get("messages", [])[:1])
            found.append((test if test in self.batch.tests else "", event["kind"], text))
        return found

    def issues(self) -> dict[str, list[str]]:
        """The issues of each test that has any."""
        found: dict[str, list[str]] = {}
        for test, kind, text in self.messages:
            if kind == "issueRecorded":
                found.setdefault(test, []).append(text)
        return found

    def late_tests(self) -> list[str]:
        """The tests to repeat: those without any issue other than a late lab, unless this was their second try."""
        if self.is_repetition:
            return []
        return [test for test, texts in self.issues().items() if test and all(text.startswith(LATE_RUN) for text in texts)]

    def failures(self) -> list[str]:
        """A line for each test that has failed for good, and for a failure of the process itself."""
        late = self.late_tests()
        found = [test or f"an issue outside the tests of {self.batch.target}" for test in self.issues() if test not in late]
        if problem := self.process_problem():
            found.append(f"a batch of {self.batch.target}: {problem}")
        return found

    def process_problem(self) -> str | None:
        if self.exceeded_limit:
            return f"the process was killed at the limit of {self.exceeded_limit}"
        summaries = SUMMARY.findall(self.log)
        if not summaries:
            return f"the process exited with status {self.status} and printed no summary"
        count, outcome = summaries[-1]
        if (self.status, outcome) != ((1, "failed") if self.issues() else (0, "passed")):
            return f"the process exited with status {self.status}"
        if int(count) != len(self.batch.tests):
            return f"{count} tests ran instead of {len(self.batch.tests)}"
        if unknown := set(self.batch.tests) - self.passed() - self.issues().keys() - self.skips().keys():
            return f"there is no result for {min(unknown)}"
        return None

    def passed(self) -> set[str]:
        """The tests that ran whole and without an issue."""
        ended = {test for test, kind, _ in self.messages if test and kind == "testEnded"}
        return ended - self.issues().keys() - self.skips().keys()

    def skips(self) -> dict[str, str | None]:
        """The reason of each skipped test; None if only some of its cases were skipped, for which none is reported."""
        reasons: dict[str, str | None] = {}
        for test, kind, text in self.messages:
            if not test:
                continue
            if kind == "testCaseCancelled":
                reasons.setdefault(test, None)
            elif kind == "testSkipped" or " was cancelled after " in text:
                found = re.search(r'(?:skipped|seconds): "(.*)"', text, re.DOTALL)
                reasons[test] = found[1].strip() if found else "no reason"
        return reasons

    def times(self) -> list[tuple[float, str]]:
        return [(float(seconds), test) for test, kind, text in self.messages if test and kind == "testEnded"
                for seconds in re.findall(r" after ([\d.]+) seconds", text)]

    def excerpt(self) -> list[str]:
        """The lines of the log that explain a failure."""
        lines = self.log.splitlines()
        shown = [line for line in lines if not line.startswith(("◇", "✔"))][:80]
        if SUMMARY.search(self.log):
            return shown
        # Without a summary the process crashed, and the last test that started is the suspect.
        return [line for line in lines if line.startswith("◇")][-1:] + shown
