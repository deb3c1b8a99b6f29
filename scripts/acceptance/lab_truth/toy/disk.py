"""A member's files. `journal` and `snapshot` list the IDs of its commits, and `index` has a fixed content."""
import mmap
import os
import zlib

from .exits import leave, risk_accident
from .shared import DEFECT, FOLDER, HABITS, NAME, note

INDEX = b"index of the toy\n" * 8
MAPPED_BYTES = 1 << 20


def line(commit: str) -> bytes:
    return f"\n{commit} {zlib.crc32(commit.encode())}\n".encode()


class Disk:
    def __init__(self, directory: str) -> None:
        self.directory = directory
        self.was_empty = not os.path.exists(f"{directory}/index")
        self.is_damaged = not self.was_empty and self.read("index") != INDEX
        self.ids: set[str] = set()
        self.mapping: mmap.mmap | None = None
        for text in (self.read("snapshot") + self.read("journal")).split(b"\n"):
            commit = text.partition(b" ")[0].decode(errors="replace")
            if line(commit).strip() == text:
                self.ids.add(commit)
        note("load", ids=sorted(self.ids), empty=self.was_empty, damaged=self.is_damaged)

    def read(self, name: str) -> bytes:
        try:
            with open(f"{self.directory}/{name}", "rb") as file:
                return file.read().rstrip(b"\0")
        except FileNotFoundError:
            return b""

    def open(self) -> None:
        flags = os.O_RDWR | os.O_CREAT | os.O_APPEND
        if HABITS["writes"] == "o-dsync" and DEFECT != "no-sync":
            flags |= os.O_DSYNC
        self.journal = os.open(f"{self.directory}/journal", flags, 0o644)
        if HABITS["writes"] == "mapping":
            if os.fstat(self.journal).st_size < MAPPED_BYTES:
                os.ftruncate(self.journal, MAPPED_BYTES)
                os.fsync(self.journal)
                note("store", file="journal", ids=sorted(self.ids), synced=True)
            self.mapping = mmap.mmap(self.journal, MAPPED_BYTES)
            self.mapping.seek(len(self.read("journal")))
        if self.was_empty or (self.is_damaged and HABITS["damage"] == "repairs"):
            self.replace("index", [INDEX], syncs=True)
            self.is_damaged = False

    def replace(self, name: str, pieces: list[bytes], syncs: bool) -> None:
        path = f"{self.directory}/{name}"
        with open(f"{path}.new", "wb", buffering=0) as file:
            file.writelines(pieces)
            if syncs:
                os.fsync(file)
        os.rename(f"{path}.new", path)
        directory = os.open(self.directory, os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)

    def store(self, ids: list[str]) -> None:
        content = b"".join(map(line, ids))
        try:
            if self.mapping:
                self.mapping.write(content)
            else:
                os.write(self.journal, content)
            if DEFECT != "no-sync":
                self.sync()
        except OSError as error:
            risk_accident("diskError")
            if HABITS["diskError"] == "exits":
                leave("diskError", f"cannot write the journal: {error.strerror}")
            raise
        self.ids.update(ids)
        note("store", file="journal", ids=ids, synced=DEFECT != "no-sync")
        if HABITS["status"] != "none":
            self.write_status()

    def sync(self) -> None:
        if self.mapping:
            self.mapping.flush()
        elif HABITS["writes"] == "fsync":
            os.fsync(self.journal)
        elif HABITS["writes"] == "fdatasync":
            os.fdatasync(self.journal)

    def write_status(self) -> None:
        # A rename cannot cross a mount point.
        is_outside = HABITS["status"] == "renamed-from-outside" and not HABITS["volume"]
        path = f"{FOLDER if is_outside else self.directory}/{NAME}.status"
        with open(path, "w", encoding="utf-8") as file:
            file.write(f"{len(self.ids)}\n")
        os.rename(path, f"{self.directory}/status")

    def checkpoint(self) -> None:
        """Moves the journal's content to the snapshot."""
        if self.mapping:
            return
        ids = sorted(self.ids)
        syncs = DEFECT not in ("no-sync", "unsynced-snapshot")
        if not syncs:
            note("rewrite")
        self.replace("snapshot", [line(commit) for commit in ids], syncs)
        os.ftruncate(self.journal, 0)
        os.fsync(self.journal)
        note("store", file="snapshot", ids=ids, synced=syncs)
