"""Periods of time, in seconds on the machine's clock."""
from collections.abc import Iterable
from typing import NamedTuple


class Span(NamedTuple):
    start: float
    end: float

    @property
    def length(self) -> float:
        return max(0, self.end - self.start)

    def has(self, time: float) -> bool:
        return self.start <= time <= self.end

    def overlaps(self, other: "Span") -> bool:
        return self.start <= other.end and other.start <= self.end

    def within(self, other: "Span") -> "Span":
        return Span(max(self.start, other.start), min(self.end, other.end))

    def widened(self, seconds: float) -> "Span":
        return Span(self.start - seconds, self.end + seconds)

    def without(self, others: Iterable["Span"]) -> list["Span"]:
        parts = []
        start = self.start
        for other in sorted(other for other in others if other.overlaps(self)):
            parts.append(Span(start, other.start))
            start = max(start, other.end)
        return [part for part in [*parts, Span(start, self.end)] if part.length > 0]

    def covered_by(self, others: Iterable["Span"]) -> float:
        return self.length - sum(part.length for part in self.without(others))
