"""A tree of files in memory, and its bytes as a tar archive that depend on nothing but the tree and a time."""
import dataclasses
import gzip
import io
import os
import pathlib
import subprocess
import tarfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
PACKAGING = ROOT / "packaging"


class PackagingError(Exception):
    """What could not be done, in a sentence."""


@dataclasses.dataclass(frozen=True)
class Release:
    version: str
    architecture: str  # as Debian calls it
    time: int
    maintainer: str


@dataclasses.dataclass(frozen=True)
class File:
    content: bytes
    mode: int = 0o644


@dataclasses.dataclass(frozen=True)
class Link:
    target: str


@dataclasses.dataclass(frozen=True)
class Directory:
    mode: int = 0o755


def output(*command, **options):
    """What a command prints. Nothing of the caller's environment reaches it but PATH, nor a terminal's width."""
    words = list(map(str, command))
    environment = {"PATH": os.environ.get("PATH", os.defpath), "LC_ALL": "C.UTF-8", **options.pop("env", {})}
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, env=environment, **options)
    except OSError as error:
        raise PackagingError(f"{words[0]} cannot be run: {error.strerror}") from None
    if done.returncode != 0:
        raise PackagingError(f"{' '.join(words)} failed: {done.stderr.decode(errors='replace').strip()[-400:]}")
    return done.stdout.decode()


def copy(path, mode=0o644):
    return File(pathlib.Path(path).read_bytes(), mode)


def filled(template, **values):
    return File((PACKAGING / template).read_text(encoding="utf-8").format(**values).encode())


def gzipped(content, level=9):
    return gzip.compress(content, level, mtime=0)


def entries(tree):
    """The paths of a tree in order, each with what it is; the directories above them too."""
    above = {str(parent): Directory() for path in tree for parent in pathlib.PurePosixPath(path).parents[:-1]}
    return sorted({**above, **tree}.items())


def tar(tree, time):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for path, entry in entries(tree):
            header, content = tarfile.TarInfo(path), None
            header.mtime, header.uname, header.gname = time, "root", "root"
            if isinstance(entry, Link):
                header.type, header.linkname, header.mode = tarfile.SYMTYPE, entry.target, 0o777
            elif isinstance(entry, Directory):
                header.type, header.mode = tarfile.DIRTYPE, entry.mode
            else:
                header.size, header.mode, content = len(entry.content), entry.mode, io.BytesIO(entry.content)
            archive.addfile(header, content)
    return buffer.getvalue()


def write(tree, directory, time):
    with tarfile.open(fileobj=io.BytesIO(tar(tree, time))) as archive:
        archive.extraction_filter = lambda member, _: member
        archive.extractall(directory)
    os.chmod(directory, 0o755)
    # Links and the top have no time from the archive.
    for path in [directory, *directory.rglob("*")]:
        os.utime(path, (time, time), follow_symlinks=False)
