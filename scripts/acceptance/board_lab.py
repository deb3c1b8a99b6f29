"""The fixture of board.py: `tern` in a directory of its own, and plain HTTP requests to its board."""
import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import time
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

from chromium import PATIENCE, Chromium


class InconclusiveRun(Exception):
    """The latest run should hold, but has no verdict; the text is its output."""


def eventually(condition: Callable[[], Any], subject: str) -> Any:
    deadline = time.monotonic() + PATIENCE
    while not (value := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {subject}"
        time.sleep(0.05)
    return value


def append(path: pathlib.Path, text: str) -> None:
    with path.open("a", encoding="utf-8") as file:
        file.write(text)


class Board:
    """A `tern` that serves a board."""

    def __init__(self, process: subprocess.Popen[bytes], output: pathlib.Path) -> None:
        self.process = process
        self.output = output
        eventually(lambda: "/\n" in output.read_text() or process.poll() is not None, "the board's URL")
        found = re.search(r"^board: (http://\S+)$", output.read_text(), re.MULTILINE)
        assert found, output.read_text()
        self.url = found[1]
        parts = urllib.parse.urlsplit(self.url)
        self.port, self.path = parts.port or 0, parts.path
        self.origin = f"http://{parts.netloc}"

    def request(self, method: str, path: str, body: Any = None, **headers: str) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        return connection.getresponse()

    def post(self, action: str, body: Any = None) -> tuple[int, str]:
        response = self.request("POST", self.path + action, body, Origin=self.origin)
        return response.status, response.read().decode()

    def do(self, command: str) -> None:
        status, text = self.post("command", command.split())
        assert status == 200, f"{command}: {text}"

    def states(self) -> Iterator[Any]:
        with self.request("GET", self.path + "events") as stream:
            for line in stream:
                if line == b"event: state\n":
                    yield json.loads(stream.readline().removeprefix(b"data: "))

    def state(self, condition: Callable[[Any], Any] = bool) -> Any:
        """The first state that meets a condition."""
        deadline = time.monotonic() + PATIENCE
        for state in self.states():
            if condition(state):
                return state
            assert time.monotonic() < deadline, f"the state stays {state | {'kinds': '…'}}"
        raise AssertionError(f"the board has ended: {self.output.read_text()}")

    def expect_exit(self, *statuses: int) -> str:
        status = self.process.wait(PATIENCE)
        assert status in statuses, f"exit status {status}: {self.output.read_text()}"
        return self.output.read_text()

    def interrupt(self) -> str:
        self.process.send_signal(signal.SIGINT)
        return self.expect_exit(130)


class Lab:
    def __init__(self, program: str, store: str, directory: pathlib.Path, pictures: pathlib.Path,
                 cleanup: contextlib.ExitStack) -> None:
        self.program = program
        self.store = store
        self.directory = directory
        self.pictures = pictures
        self.cleanup = cleanup
        self.environment = {**os.environ, "XDG_STATE_HOME": str(directory / "state"), "TMPDIR": str(directory)}
        self.started = 0
        cleanup.callback(self.run, "down --all -v")

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *command.split()], cwd=self.directory, env=self.environment,
                              capture_output=True, text=True, timeout=4 * PATIENCE, check=False)

    def tern(self, command: str) -> str:
        result = self.run(command)
        assert result.returncode == 0, f"tern {command}: {result.returncode}\n{result.stdout}{result.stderr}"
        return result.stdout

    def up(self, arguments: str = "three") -> None:
        self.tern(f"up {arguments} --store {self.store}")

    def status(self) -> Any:
        return json.loads(self.tern("status -o json"))

    def start(self, command: str, output: Any) -> subprocess.Popen[bytes]:
        process = subprocess.Popen([self.program, *command.split()], cwd=self.directory, env=self.environment,
                                   stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)
        return process

    def board(self, command: str = "board") -> Board:
        self.started += 1
        path = self.directory / f"output-{self.started}"
        with path.open("wb") as output:
            return Board(self.start(command, output), path)

    def browser(self, board: Board) -> Chromium:
        self.started += 1
        page = Chromium(self.directory / f"profile-{self.started}")
        self.cleanup.callback(page.close)
        page.open(board.url)
        return page

    def log(self, member: str) -> pathlib.Path:
        members = self.status()["members"]
        return pathlib.Path(next(each["logPath"] for each in members if each["process"]["member"] == member))

    def expect_holds(self, file: str) -> None:
        result = self.run(f"run {file}")
        if result.returncode == 2:
            raise InconclusiveRun(result.stdout)
        assert result.returncode == 0, f"{(self.directory / file).read_text()}{result.stdout}{result.stderr}"
