"""Reads the toy's logs of one run."""
import json
import pathlib
import re

from .plan import Document
from .spans import Span


def read_lines(path: pathlib.Path) -> list[Document]:
    return [json.loads(line) for line in path.read_bytes().splitlines() if line.endswith(b"}")]


class Request:
    """A request and its answer, as the toy's client saw them."""

    def __init__(self, record: Document) -> None:
        request = record["request"]
        steps = request.get("steps", [request])
        self.member: str = record["member"]
        self.kind: str = request["op"]
        self.process: int = record["process"]
        self.span = Span(record["begun"], record["time"])
        self.timeout: float = request["timeout"]
        self.answer: Document = record["answer"]
        self.is_ok = self.answer["outcome"] == "ok"
        self.is_acknowledged = self.is_ok and self.answer.get("matched", True)
        self.is_transaction = "steps" in request
        # Beside a program, the keys have a prefix that reports leave out.
        self.key: str = re.sub(r"^(tern[0-9a-f]+x|/.*/)", "", steps[0]["key"])
        self.is_canary = self.key.startswith("canary")
        self.is_probe = self.key.startswith(("ready", "progress")) or str(steps[0].get("value")).startswith("last.")
        self.writes: list[tuple[str, str]] = [(step["key"], step["value"]) for step in steps if "value" in step]
        self.reads: list[tuple[str, list[str]]] = []
        if self.is_ok and self.is_transaction:
            results = zip(steps, self.answer["values"], strict=True)
            self.reads = [(step["key"], values) for step, values in results if values is not None]
        elif self.is_ok and not self.writes:
            self.reads = [(request["key"], self.answer.get("values", [self.answer.get("value")]))]


class Truth:
    def __init__(self, folder: pathlib.Path) -> None:
        records = [record for path in sorted(folder.glob("*.jsonl")) for record in read_lines(path)]
        records.sort(key=lambda record: record["time"])
        self.records = [record for record in records if record["event"] != "request"]
        # In the order of their answers.
        self.requests = [Request(record) for record in records if record["event"] == "request"]

    def events(self, *names: str, during: Span | None = None) -> list[Document]:
        return [record for record in self.records
                if record["event"] in names and (during is None or during.has(record["time"]))]

    def members(self, at: float) -> set[str]:
        members = set()
        for record in self.events("start", "add", "remove", during=Span(0, at)):
            if record["event"] == "remove":
                members.discard(record["member"])
            else:
                members.add(record["member"])
        return members

    def versions(self, at: float) -> dict[str, str]:
        latest = {record["member"]: record["version"] for record in self.events("start", during=Span(0, at))}
        return {member: version for member, version in latest.items() if member in self.members(at)}
