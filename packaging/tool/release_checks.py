"""Checks the files of a release, without root or a container engine."""
import filecmp
import json
import pathlib
import re

import oci
from files import ROOT, PackagingError, output
from tree import PROGRAMS


def check(folder: pathlib.Path, version: str, scratch: pathlib.Path) -> None:
    architecture = output("dpkg", "--print-architecture").strip()
    suffix = f"{version}-linux-{architecture}"
    output("tar", "-xf", folder / f"tern-{suffix}.tar.gz", "-C", scratch)
    programs = scratch / f"tern-{suffix}/bin"
    check_versions(programs, version)
    # The manual promises older libraries only for x86-64.
    if architecture == "amd64":
        output(ROOT / "scripts/check-symbols", *(programs / name for name in PROGRAMS))
    check_cluster(programs, scratch)
    for package in folder.glob("*.deb"):
        output("dpkg-deb", "--extract", package, scratch / "packages")
    for name in PROGRAMS:
        check_same(scratch / "packages/usr/bin" / name, programs / name)
    check_same(scratch / "packages/usr/bin/etcdctl", programs / "ternctl")
    for image, place, names in (("tern", "usr/local/bin", ["ternd", "ternctl"]), ("tern-lab", "usr/bin", list(PROGRAMS))):
        root = scratch / image
        unpack_image(folder / f"{image}-{suffix}.oci.tar", root)
        for name in names:
            check_same(root / place / name, programs / name)
            check_libraries(root / place / name, root)


def check_versions(programs: pathlib.Path, version: str) -> None:
    for name, argument in (("tern", "--version"), ("ternd", "--version"), ("ternctl", "version")):
        if version not in re.findall(r"\d+\.\d+\.\d+", output(programs / name, argument)):
            raise PackagingError(f"{programs / name} is not of version {version}; build it again")


def check_same(copy: pathlib.Path, original: pathlib.Path) -> None:
    if not filecmp.cmp(copy, original, shallow=False):
        raise PackagingError(f"{copy} differs from the archive's {original.name}")


def check_cluster(programs: pathlib.Path, home: pathlib.Path) -> None:
    def tern(*arguments: object) -> str:
        return output(programs / "tern", *arguments, env={"HOME": str(home)}, cwd=home)

    tern("up", "three", "--store", "tern")
    try:
        tern("exec", "--", programs / "ternctl", "put", "greeting", "hello")
        value = tern("exec", "--", programs / "ternctl", "get", "greeting", "--print-value-only")
    finally:
        tern("down", "--volumes")
    if value != "hello\n":
        raise PackagingError(f"a cluster of the archive's programs returned {value!r} instead of hello")


def unpack_image(path: pathlib.Path, root: pathlib.Path) -> None:
    layout = root.with_suffix(".layout")
    layout.mkdir()
    root.mkdir()
    output("tar", "-xf", path, "-C", layout)
    for blob in (layout / "blobs/sha256").iterdir():
        if oci.digest(blob.read_bytes()) != f"sha256:{blob.name}":
            raise PackagingError(f"{path.name} has a blob with a wrong digest")
    for layer in json.loads((layout / "manifest.json").read_text())[0]["Layers"]:
        output("tar", "-xzf", layout / layer, "-C", root)


def check_libraries(program: pathlib.Path, root: pathlib.Path) -> None:
    """The image's own loader must find every library in the image."""
    loader = next(path for path in root.rglob("ld-linux-*") if not path.is_symlink())
    folders = ":".join(map(str, [*root.glob("lib/*-linux-gnu"), *root.glob("usr/lib/*-linux-gnu")]))
    for library in re.findall(r"=> (\S+)", output(loader, "--library-path", folders, "--list", program)):
        if not pathlib.Path(library).is_relative_to(root):
            raise PackagingError(f"the image {root.name} lacks {library}, which {program.name} needs")
