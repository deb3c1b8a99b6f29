"""Counts the members that accept connections while a command runs."""
import socket
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from operator_site import Endpoint


def listens(endpoint: Endpoint) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex(endpoint) == 0


def count_listening(members: list[set[Endpoint]]) -> int:
    return sum(any(listens(endpoint) for endpoint in endpoints) for endpoints in members)


def fewest_listening(members: list[set[Endpoint]], action: Callable[[], object]) -> int:
    """Runs the action. A member counts while it listens at any of its endpoints."""
    fewest = len(members)
    with ThreadPoolExecutor() as pool:
        result = pool.submit(action)
        while not result.done():
            # One look alone could see two restarts that follow each other.
            if (count := count_listening(members)) < fewest:
                fewest = min(fewest, max(count, count_listening(members)))
            time.sleep(0.05)
        result.result()
    return fewest
