"""The areas of `scripts/test AREA`: the area Raft is the test target RaftTests, with the programs that it starts."""
import difflib
import pathlib
import re

BUILD_FOLDER = pathlib.Path(".build/area/debug")
PROGRAMS = {"tern", "ternd", "ternctl"}
MAIN_JOB = "MainJobTests"
# What a test uses to start a process or to open a socket.
PROCESS_USE = re.compile(r"BuiltTool\.(path|run|tern|python)\b|\bShell[(.]|Process(Launcher)?\(|ChildProcess"
                         r"|EtcdFixture|SmallDisk|^import (NIOPosix|Chaos)$", re.MULTILINE)


class UnknownArea(Exception):
    """A name that no test target has; the text is for the user."""


def folders() -> dict[str, pathlib.Path]:
    """The folder of each area's tests."""
    found = {folder.name.removesuffix("Tests"): folder for folder in pathlib.Path("Tests").rglob("*Tests")}
    return dict(sorted(found.items(), key=lambda area: area[0].lower()))


def find(word: str) -> pathlib.Path:
    """The folder of the tests for an area's name in any case, or for a path in its sources or tests."""
    areas = {name.lower(): folder for name, folder in folders().items()}
    path = pathlib.Path(word).resolve()
    if path.is_relative_to(pathlib.Path.cwd()):
        path = path.relative_to(pathlib.Path.cwd())
    for part in path.parts:
        if folder := areas.get(part.lower().removesuffix("tests")):
            return folder
    similar = difflib.get_close_matches(word.lower(), areas, n=1)
    if similar:
        raise UnknownArea(f'there is no area "{word}"; did you mean {areas[similar[0]].name.removesuffix("Tests")}?')
    raise UnknownArea(f'there is no area "{word}"; the areas are {", ".join(folders())}')


def source(folder: pathlib.Path) -> str:
    return "".join(file.read_text(encoding="utf-8") for file in folder.rglob("*.swift"))


def default_targets() -> list[str]:
    """What `scripts/test` builds: the test targets without processes or sockets, the main job, and the programs."""
    plain = {folder.name for folder in folders().values() if not PROCESS_USE.search(source(folder))}
    return sorted(plain | {MAIN_JOB} | PROGRAMS)


def programs(folder: pathlib.Path) -> set[str]:
    """The programs that the tests in a folder start. `tern` starts the other two."""
    text = source(folder)
    named = set(re.findall(r'BuiltTool\.path\("([\w-]+)"\)', text))
    if "tern" in named or re.search(r"BuiltTool\.tern\(|\bShell[(.]|\$ tern up ", text):
        return PROGRAMS | named
    return named


if __name__ == "__main__":
    print(*default_targets(), sep="\n")
