"""Searches for the lab's wrong verdicts; see docs/internals/lab-truth.md."""
