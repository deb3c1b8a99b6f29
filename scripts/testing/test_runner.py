"""Tests of the test runner, on a stand-in for the test program. Run them from the repository's root."""
import contextlib
import io
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

import areas
from batches import divide
from lists import Entry
from results import LATE_RUN
from runner import Runner
from summary import PRIVILEGES, Summary

TEST = "RunsTests.Suite/`a run holds`()"
LATE = ["issueRecorded", f"{LATE_RUN} Inconclusive: The test harness delayed a client."]
HANG = ["issueRecorded", "Expectation failed: Inconclusive: The cluster did not recover."]
# Each start takes the next list of events from the file `tries`.
PROGRAM = f"""#!{sys.executable}
import json, pathlib, sys, time
if "--list-tests" in sys.argv:
    sys.exit(print({TEST!r} + "/File.swift:1:1"))
file = pathlib.Path(__file__).with_name("tries")
events, *rest = json.loads(file.read_text())
file.write_text(json.dumps(rest))
with open(sys.argv[-1], "w") as stream:
    for kind, text in [*events, ["testEnded", ""]]:
        if kind == "loop":
            time.sleep(60)
        if kind == "crash":
            sys.exit(4)
        event = dict(kind=kind, testID={TEST!r} + "/File.swift:1:1", messages=[dict(text=text)])
        print(json.dumps(dict(payload=event)), file=stream)
has_failed = any(kind == "issueRecorded" for kind, _ in events)
print("- Test run with 1 test in 1 suite", "failed" if has_failed else "passed", "after 1 seconds")
sys.exit(has_failed)
"""


def summary(*tries, permitted=(), is_privileged=False, timeout=60):
    with tempfile.TemporaryDirectory() as directory, contextlib.redirect_stderr(io.StringIO()):
        program = pathlib.Path(directory, "program")
        program.write_text(PROGRAM)
        program.chmod(0o755)
        program.with_name("tries").write_text(json.dumps(tries))
        runner = Runner(str(program), timeout)
        runner.run(divide(set(runner.tests)), jobs=2)
    return Summary(runner.results, [Entry("RunsTests.Suite", heading) for heading in permitted], is_privileged)


class RepetitionTests(unittest.TestCase):
    def test_a_late_lab_is_repeated_and_counted(self):
        result = summary([LATE], [])
        self.assertTrue(result.is_success)
        self.assertEqual(result.lines()[-1], "1 passed, 0 failed, 0 skipped, 1 repeated")

    def test_a_second_late_lab_is_a_failure(self):
        self.assertEqual(summary([LATE], [LATE], []).lines()[-1], "0 passed, 1 failed, 0 skipped, 1 repeated")

    def test_a_hang_is_final_also_beside_a_late_lab(self):
        for issues in ([HANG], [HANG, LATE], [LATE, HANG]):
            self.assertEqual(summary(issues, []).lines()[-1], "0 passed, 1 failed, 0 skipped, 0 repeated")

    def test_a_crash_after_a_late_lab_is_a_failure(self):
        self.assertFalse(summary([LATE, ["crash", ""]], []).is_success)

    def test_an_endless_test_is_killed_and_not_repeated(self):
        result = summary([["loop", ""]], [], timeout=1)
        self.assertRegex(result.lines()[-2], "killed at the limit of 1 s")
        self.assertEqual(result.repeated, [])


class SkipTests(unittest.TestCase):
    def test_a_missing_privilege_is_named_and_fails_ci(self):
        for reason in PRIVILEGES:
            for skip in (["testSkipped", f'Test skipped: "{reason}"'], ["testCaseCancelled", ""]):
                result = summary([skip], permitted=[reason])
                self.assertEqual(result.failures, [])
                self.assertRegex(result.lines()[-2], f"{reason}.*RunsTests.Suite")
                self.assertEqual(len(summary([skip], permitted=[reason], is_privileged=True).failures), 1)

    def test_only_a_listed_reason_permits_a_skip(self):
        skip = ["testSkipped", 'Test skipped: "needs IPv6"']
        self.assertEqual(summary([skip], permitted=["needs IPv6"], is_privileged=True).failures, [])
        self.assertEqual(len(summary([skip], permitted=["needs root"]).failures), 1)


class AreaTests(unittest.TestCase):
    def test_an_area_has_several_spellings(self):
        for word in ("Raft", "raft", "RaftTests", "Sources/Store/Core/Raft/", os.path.abspath("Sources/Store/Core/Raft")):
            self.assertEqual(areas.find(word).name, "RaftTests")
        self.assertRaisesRegex(areas.UnknownArea, "did you mean Verdicts", areas.find, "verdict")

    def test_an_area_needs_only_its_programs(self):
        for area, programs in (("Raft", set()), ("EtcdClient", {"ternd"}), ("Runs", areas.PROGRAMS),
                               ("Ternctl", areas.PROGRAMS)):
            self.assertEqual(areas.programs(areas.find(area)), programs)

    def test_the_manifest_keeps_only_the_dependencies(self):
        command = ["swift", "package", "--scratch-path", ".build/manifest", "dump-package"]
        package = json.loads(subprocess.check_output(command, env=os.environ | {"TERN_TARGETS": "RaftTests"}))
        names = {target["name"] for target in package["targets"]}
        self.assertLessEqual({"RaftTests", "Raft", "CChecksum"}, names)
        self.assertFalse({"Verdicts", "MVCCTests", "ternd"} & names)


if __name__ == "__main__":
    unittest.main()
