#!/usr/bin/env python3
"""Plants bugs in a copy of the planner, one at a time, and requires that the model of PlanningTests finds each.

    scripts/acceptance/planted_plans.py [SEQUENCES]

Exit status: 0 passed, 1 failed.
"""
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLANNER = sorted((ROOT / "Sources/Lab/Core/Planning").glob("*.swift"))
MODEL = [ROOT / "Sources/Shared/Basics/SeededRandom.swift",
         *sorted((ROOT / "Tests/Lab/Core/PlanningTests").glob("Model*.swift"))]
MAIN = """
@main struct Main {
    static func main() { print(ModelOperator.firstViolation(inSequences: 1...%d) ?? "", terminator: "") }
}
"""

# Each bug, with the planner's text and its replacement.
BUGS = {
    "a member that answers counts as lost": (
        "!self.isHostReachable && !self.service.answers", "!self.isHostReachable"),
    "a restore ignores the members that the lab cannot stop": (
        r"self.members.filter { !$0.isHostReachable && !$0.isLost }.map(\.name)", "[]"),
    "the advice prefers a backup to a survivor": ("survivors.isEmpty", "true"),
    "the advice chooses one of several survivors": (".survivors(survivors)", ".survivors([survivors[0]])"),
    "a stale survivor is accepted": ("newest > own,", "false,"),
    "the advice is a removal without a quorum": ("hasQuorum || self.isMajority(self.voters.count)", "true"),
    "the advice for a loss ignores voters that were added by hand": (
        "if !cluster.unrecordedVoters.isEmpty,", "if false,"),
    "a restore leaves a quorum of such voters": ("if self.mayHaveUnrecordedQuorum,", "if false,"),
    "a stop needs no consent": ("guard hasConsent ||", "guard true ||"),
    "an installation starts a member that an operator has stopped": ("member.wasStopped && !includingStopped", "false"),
    "a member that fails keeps its new settings": ("step.revertsOnFailure = ", "step.revertsOnFailure = false && "),
    "the quorum rule is always met": ("self.needsOnlyMajority ? self.isMajority(available) : absent.isEmpty", "true"),
}


def joined(paths: list[pathlib.Path]) -> str:
    """The files as a part of one module."""
    return re.sub(r"^import .*", "", "".join(path.read_text() for path in paths), flags=re.MULTILINE)


def first_violation(planner: str, sequences: int) -> str:
    """Empty if there is none."""
    with tempfile.TemporaryDirectory(prefix="planted-plans-") as folder:
        source, program = pathlib.Path(folder, "Model.swift"), f"{folder}/model"
        source.write_text(planner + joined(MODEL) + MAIN % sequences)
        subprocess.run(["swiftc", "-swift-version", "6", "-parse-as-library", "-package-name", "tern",
                        "-suppress-warnings", source, "-o", program], check=True)
        return subprocess.run([program], stdout=subprocess.PIPE, text=True, check=True).stdout


def main() -> int:
    sequences = int(sys.argv[1]) if len(sys.argv) > 1 else 5000
    planner = joined(PLANNER)
    for bug, (text, _) in BUGS.items():
        if planner.count(text) != 1:
            sys.exit(f"cannot plant '{bug}': the planner has '{text}' {planner.count(text)} times")
    if violation := first_violation(planner, sequences):
        sys.exit(f"without a planted bug: {violation}")
    missed = 0
    for bug, (text, replacement) in BUGS.items():
        violation = first_violation(planner.replace(text, replacement), sequences)
        print(f"{bug}: {violation.partition(', in ')[0] or 'NOT FOUND'}", flush=True)
        missed += not violation
    print(f"the model found {len(BUGS) - missed} of {len(BUGS)} bugs in {sequences} sequences")
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
