#!/usr/bin/python3
"""Gives the same certificates, keys and names to etcd 3.5 and to ternd, and compares which ones they accept.

A difference fails the run unless its shape has an ID that docs/store/tls.md lists, in the same direction.
Every run begins with two planted differences, which it must find in every role.
Exit status: 0 no unlisted difference, 1 otherwise.
"""
import argparse
import collections
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile

import certificate_catalog
from certificate_forge import bundle
from certificate_shape import Recipe, Shape
from certificate_trial import ROLES, Trial, serve_dns
from cluster import ROOT, AcceptanceError, find

# One or two shapes for each group of rules.
SAMPLE = [
    "chain/named-as-its-ca", "chain/other-key-id", "chain/expired-copy-trusted", "chain/namesake-only",
    "intermediate/basic/not-ca", "root/basic/path-0", "root/usages/server", "leaf/unknown/critical", "leaf/sha1",
    "leaf/subject-printable-underscore", "root/key/ed448", "name/m-1.svc 'dns:*.svc'", "source/2 *.two.test",
    "source/6 *.six.test", "constraints/name-of-intermediate", "intermediate/policy-constraints/explicit",
    "file/key/sec1-as-pkcs8", "file/ca/pipe", "system/directory", "crl/unused-sent", "tls12/p256-encipherment",
    "signature/pss-sha256-mask-sha1",
]
Results = dict[str, bool]


def enter_namespaces(scratch: pathlib.Path) -> None:
    """Runs this program again with its own network, mounts and processes, which all end with it."""
    if os.getpid() != 1:
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", "--mount", "--pid", "--fork", "--kill-child",
                              "--mount-proc", sys.executable, "-B", *sys.argv])
    subprocess.run([find("ip"), "link", "set", "lo", "up"], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "scratch", scratch], check=True)
    for name, text in (("hosts", certificate_catalog.HOSTS_FILE), ("resolv.conf", "nameserver 127.0.0.1\n"),
                       ("nsswitch.conf", "hosts: files dns\n")):
        (scratch / name).write_text(text)
        subprocess.run(["mount", "--bind", scratch / name, f"/etc/{name}"], check=True)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]
    serve_dns(certificate_catalog.ADDRESS_RECORDS, certificate_catalog.POINTER_RECORDS)


def listed_differences() -> dict[str, bool]:
    """Whether ternd accepts, for each ID in the documentation's table."""
    rows = re.findall(r"^\| `([a-z0-9.-]+)` \| (accepts|refuses) \|", (ROOT / "docs/store/tls.md").read_text(), re.MULTILINE)
    return {identifier: verb == "accepts" for identifier, verb in rows}


class Comparison:
    def __init__(self, arguments: argparse.Namespace, scratch: pathlib.Path) -> None:
        self.etcd = find(arguments.etcd)
        self.etcdctl = os.path.join(os.path.dirname(self.etcd), "etcdctl")
        self.ternd, self.ternctl = (str(arguments.programs.resolve() / name) for name in ("ternd", "ternctl"))
        self.scratch, self.listed, self.prints_logs = scratch, listed_differences(), arguments.logs

    def run(self, number: int, shape: Shape, etcd_files: dict[str, bytes],
            tern_files: dict[str, bytes]) -> tuple[Results, Results]:
        results = []
        for side, (store, client, files) in enumerate([(self.etcd, self.etcdctl, etcd_files),
                                                       (self.ternd, self.ternctl, tern_files)]):
            with tempfile.TemporaryDirectory(dir=self.scratch) as directory:
                # Fixed ports below the ephemeral range cannot collide.
                trial = Trial(shape, files, pathlib.Path(directory), 2000 + number % 4000 * 6 + side * 3)
                try:
                    results.append(trial.run(store, client, self.etcdctl))
                    if self.prints_logs and number:
                        print(pathlib.Path(directory, "log").read_text(errors="replace"))
                except (AcceptanceError, OSError) as error:
                    log = pathlib.Path(directory, "log").read_text(errors="replace")[-600:]
                    raise AcceptanceError(f"{store}: {error}\n{log}") from error
        return results[0], results[1]

    def unlisted(self, recipe: Recipe, etcd: Results, tern: Results) -> list[str]:
        """The roles in which the stores differ without a listed reason."""
        allowed = self.listed.get(recipe.difference or "")
        return [role for role in ROLES if etcd.get(role, False) != tern.get(role, False) and tern.get(role, False) != allowed]

    def check_itself(self) -> None:
        """Gives one store the wrong CA and the wrong key, and then the other."""
        recipe = Recipe("planted", ())
        shape = recipe.build(0)
        good = shape.files()
        bad = good | {"ca": bundle([shape.authority(b"root", None)]), "key": Shape(shape.rng).files()["key"]}
        for first, second in ((good, bad), (bad, good)):
            found = self.unlisted(recipe, *self.run(0, shape, first, second))
            if set(found) != set(ROLES) - {"etcdctl", "pair"}:
                raise AcceptanceError(f"a planted difference was found only in the roles {found}")


def compare(arguments: argparse.Namespace, scratch: pathlib.Path) -> bool:
    comparison = Comparison(arguments, scratch)
    comparison.check_itself()
    recipes = certificate_catalog.catalog(arguments.seed, arguments.combinations)
    if arguments.sample:
        by_name = {recipe.name: recipe for recipe in recipes}
        recipes = [by_name[name] for name in SAMPLE]
    recipes = [recipe for recipe in recipes if re.search(arguments.only or "", recipe.name)]

    def attempt(number: int) -> tuple[Results, Results] | AcceptanceError:
        shape = recipes[number].build(arguments.seed)
        files = shape.files()
        try:
            return comparison.run(number + 1, shape, files, files)
        except AcceptanceError as error:
            return error

    failures, verdicts, intended = 0, collections.Counter[bool](), collections.Counter[str]()
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        for recipe, outcome in zip(recipes, pool.map(attempt, range(len(recipes))), strict=True):
            if isinstance(outcome, AcceptanceError):
                failures += 1
                print(f"ERROR {recipe.name}: {outcome}", flush=True)
                continue
            etcd, tern = outcome
            verdicts.update(etcd.values())
            roles = comparison.unlisted(recipe, etcd, tern)
            failures += bool(roles)
            if recipe.difference and etcd != tern and not roles:
                intended[recipe.difference] += 1
            if roles or arguments.verbose:
                accepted = [" ".join(role for role in ROLES if side.get(role)) or "nothing" for side in (etcd, tern)]
                word = "DIFFERENT" if roles else "same" if etcd == tern else "listed"
                print(f"{word} {recipe.name}: etcd accepts {accepted[0]}; ternd accepts {accepted[1]}", flush=True)
    stale = [] if arguments.sample or arguments.only else sorted(set(comparison.listed) - set(intended))
    for identifier in stale:
        print(f"docs/store/tls.md lists {identifier}, but no shape shows that difference")
    print(f"certificates: seed {arguments.seed}, {len(recipes)} shapes; etcd accepted in {verdicts[True]} trials and refused"
          f" in {verdicts[False]}; {failures} shapes failed; listed differences: {dict(sorted(intended.items()))}")
    return bool(recipes) and not failures and not stale


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="roles:\n" + "\n".join(f"  {role:9} {meaning}" for role, meaning in ROLES.items()))
    parser.add_argument("--programs", type=pathlib.Path, default=ROOT / ".build/release", help="directory of ternd and ternctl")
    parser.add_argument("--etcd", default="etcd-3.5", help="path of etcd, with etcdctl beside it")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--combinations", type=int, default=25, help="number of shapes of each of the four seeded kinds")
    parser.add_argument("--sample", action="store_true", help="run only the shapes of scripts/check")
    parser.add_argument("--only", metavar="REGEX", help="run only the shapes with a matching name")
    parser.add_argument("--jobs", type=int, default=4)
    parser.add_argument("--verbose", action="store_true", help="print the result of every shape")
    parser.add_argument("--logs", action="store_true", help="print the logs of the stores and their command lines")
    arguments = parser.parse_args()
    scratch = ROOT / ".build/certificates"
    try:
        # A missing etcd is fetched while there is a network.
        find(arguments.etcd)
        scratch.mkdir(parents=True, exist_ok=True)
        enter_namespaces(scratch)
        return int(not compare(arguments, scratch))
    except AcceptanceError as error:
        print(f"certificates: {error}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main())
