"""What is installed, by its path below a prefix such as /usr."""
import functools
import pathlib
import re
import shutil

import manual
from files import PACKAGING, ROOT, File, PackagingError, copy, filled, gzipped, output

PROGRAMS = {
    "tern": "start etcd-compatible clusters, inject faults and check the results",
    "ternd": "an etcd-compatible replicated key-value store",
    "ternctl": "a command-line client for ternd and etcd",
}
COMPLETIONS = {
    "bash": "share/bash-completion/completions/{}",
    "zsh": "share/zsh/site-functions/_{}",
    "fish": "share/fish/vendor_completions.d/{}.fish",
}


def tree(programs, release):
    """`programs` is the directory of the stripped programs."""
    files = {}
    for name, summary in PROGRAMS.items():
        files[f"bin/{name}"] = copy(programs / name, 0o755)
        page = manual.page(programs / name, summary, [other for other in PROGRAMS if other != name], release)
        files[f"share/man/man1/{name}.1.gz"] = File(gzipped(page))
    for shell, path in COMPLETIONS.items():
        for name, command in (("tern", "--generate-completion-script"), ("ternctl", "completion")):
            # They are read by a shell, not run.
            script = re.sub(r"\A#!.*\n+", "", output(programs / name, command, shell))
            files[path.format(name)] = File(script.encode())
    files |= below("share/tern/clusters", ROOT / "clusters")
    files |= below("share/tern/monitoring", ROOT / "units/monitoring")
    files |= below("share/doc/tern/docs", ROOT / "docs")
    examples = below("share/doc/tern/examples", ROOT / "examples")
    local = {"__pycache__", ".gitignore", "jars"}
    files |= {path: file for path, file in examples.items() if local.isdisjoint(path.split("/"))}
    files |= {f"share/doc/tern/{name}": copy(ROOT / name) for name in ("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")}
    return files | services("ternd") | licences()


def below(prefix, directory):
    return {f"{prefix}/{path.relative_to(directory)}": copy(path, 0o755 if path.stat().st_mode & 0o100 else 0o644)
            for path in directory.rglob("*") if path.is_file()}


def services(program):
    """systemd looks for a `program` without a path below /usr/local, and then below /usr."""
    unit = functools.partial(filled, "systemd/ternd.service.template", program=program)
    files = {
        "lib/systemd/system/ternd.service": unit(
            description="etcd-compatible store", name="default", optional="-", settings="/etc/default/ternd"),
        # Without settings of its own a member would take the ports of the others.
        "lib/systemd/system/ternd@.service": unit(
            description="etcd-compatible store, member %i", name="%i", optional="", settings="/etc/default/ternd-%i"),
        "lib/systemd/system/ternd-backup.service": filled(
            "systemd/ternd-backup.service.template", program=pathlib.PurePath(program).with_name("ternctl")),
        "lib/systemd/system/ternd-backup.timer": copy(PACKAGING / "systemd/ternd-backup.timer"),
        "share/tern/default/ternd-backup": copy(PACKAGING / "default/ternd-backup"),
        "lib/sysusers.d/tern.conf": copy(PACKAGING / "systemd/sysusers.conf"),
        "share/tern/default/ternd": copy(PACKAGING / "default/ternd"),
    }
    for number in (1, 2, 3):
        files[f"share/tern/default/ternd-n{number}"] = filled("default/ternd-member.template", number=number)
    return files


def licences():
    """Those of the toolchain and the packages are taken from where they were built from."""
    swift, checkouts = shutil.which("swift"), ROOT / ".build/checkouts"
    if not swift or not checkouts.is_dir():
        raise PackagingError("the licences of what is linked in are taken from Swift's toolchain and from .build/checkouts,"
                             " which `swift package resolve` fetches")
    resources = re.search(r'"runtimeResourcePath": "(.*)"', output(swift, "-print-target-info"))[1]
    texts = {path.stem: path for path in (PACKAGING / "licences").iterdir()}
    texts |= {"tern": ROOT / "LICENSE", "swift": pathlib.Path(resources, "../../share/swift/LICENSE.txt")}
    summary = (PACKAGING / "copyright").read_text(encoding="utf-8")
    for package in checkouts.iterdir():
        if package.name.lower() not in summary.lower():
            raise PackagingError(f"packaging/copyright says nothing of {package.name}; add it")
        for pattern in ("LICENSE*", "NOTICE*", "Sources/*/LICENSE*"):
            for path in package.glob(pattern):
                part = "notice" if path.stem == "NOTICE" else "" if path.parent == package else path.parent.name
                texts["-".join(filter(None, (package.name, part))).lower()] = path
    files = {f"share/doc/tern/licences/{name}.txt": copy(path) for name, path in texts.items()}
    return files | {"share/doc/tern/copyright": File(summary.encode())}
