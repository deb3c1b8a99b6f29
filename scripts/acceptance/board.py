"""Checks `tern board`, `tern run --board` and `tern status --watch` on real clusters, in real Chromium.

    board.py TERN [--store etcd|tern] [--pictures DIRECTORY] [CHECK...]

Without a check it runs all of them but `readme`. The test suite runs `guards`, `successor`, `system`
and `witness`, and in its long form `story`.
It exits with 2 if a run that should hold is Inconclusive, and keeps that run beside the pictures.
"""
import argparse
import contextlib
import json
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import socket
import sys
import tempfile
import time
from collections.abc import Callable

from board_lab import Board, InconclusiveRun, Lab, append, eventually
from chromium import PATIENCE, Chromium

# A time whose end was seen: "1.4 s", "0.8 s to 2.8 s", "up to 2.1 s" or "under 0.1 s".
TIME = r"(under\s|up\sto\s|[\d.]+\sm?s\sto\s)?[\d.]+\sm?s"
# On a busy machine, a fault leaves so many outcomes unknown that the brief search of the board may give up.
NO_VIOLATION = r"No violation so far[\d,]+ operations|Inconclusive so far"


def possible_verbs(board: Board) -> set[str]:
    return {verb for verb, kind in board.state()["kinds"].items() if kind["buttons"] and not kind["obstacle"]}


def offer(verb: str) -> str:
    return f"#offers [data-verb={verb}]"


def saved_faults(file: str) -> list[str]:
    return re.findall(r'fault: "?([^",}\n]+)', pathlib.Path(file).read_text())


def ternctl(lab: Lab, arguments: str) -> str:
    return lab.tern(f"exec -- {os.path.dirname(lab.program)}/ternctl {arguments}")


def leader_on(page: Chromium, but: str = "") -> str:
    return page.read("#leader b", f"^(?!{but} ).* leads$").split()[0]


def kill_leader(lab: Lab, page: Chromium, use: Callable[[str], None]) -> str:
    """Returns the killed leader; it tries again if the kill has no election of its own to time."""
    for _ in range(5):
        page.read("#writes b", "Writes work")
        old = leader_on(page)
        use(f'[data-member="{old}"]')
        page.read(offer("kill"), f"tern kill {old} -c three")
        use(offer("kill"))
        page.read(f'.card.down [data-member="{old}"]', "down")
        kill = lab.status()["activeFaults"][0]
        assert kill["resolved"] == [old], kill
        row = rf"^#{kill['id']} kill {old}new leader: "
        untimed = "unaffected|none before|in another row|with the quorum"
        if not re.match(rf"{row}({untimed})", page.read("#faults li", rf"{row}({untimed}|{TIME} \(n)")):
            # etcd waits for its election timeout; ternd notices a dead leader sooner.
            outage = TIME if lab.store == "etcd" else f"({TIME}|none|in another row)"
            # Notes may follow the outage, such as the part in which a member got no request.
            page.read("#faults li", rf"{row}{TIME} \(n\d, term \d+\)write outage: {outage}(, |$)")
            return old
        lab.tern("heal --all")
    raise AssertionError("the board never showed the leader")


def tell_story(lab: Lab, page: Chromium, use: Callable[[str], None]) -> str:
    """Kills the leader, cuts a link, heals and saves, with `use` for every control; returns the file."""
    old = kill_leader(lab, page, use)
    new = leader_on(page, but=old)
    eventually(lambda: lab.status()["leader"] == leader_on(page), "the same leader in tern status")
    page.read("#timeline-chart title", f"^{new} was leader in term")
    if lab.store == "etcd":
        # ternd's outage may be shorter than the time between two writes.
        page.read("#timeline-chart rect.none title", "^no writes for")
    page.read("#log div", f"{new}.*(became leader|won election)")

    one, other = (name for name in ("n1", "n2", "n3") if name != old)
    link = f'#links [data-link="{one} {other}"]'
    use(link)
    use(offer("cut"))
    page.read(f"{link} title", f"^{one} → {other}: blocked; {other} → {one}: blocked$")
    page.read("#result.holds", f"tern cut {one} {other} -c three.*took effect")
    page.read("#quorum", "No quorum1 of 3")
    page.read("#writes", "Writes failnone acknowledged for")
    assert [fault["fault"] for fault in lab.status()["activeFaults"]] == [f"kill {old}", f"cut {one} {other}"]

    use("#heal")
    page.read("#result.holds", "tern heal --all.*healed")
    page.read(f"{link} title", "open; .*open$")
    page.read("#quorum", "3 of 3")
    assert lab.status()["activeFaults"] == []
    page.read("#verdict", NO_VIOLATION)

    use("#save")
    file = page.read("#result.holds pre", "^tern run ").split()[2]
    saved = saved_faults(file)
    assert saved[0].startswith("move-leader") and saved[-2:] == [f"kill {old}", f"cut {one} {other}"], saved
    return file


def expect_story_repeated(lab: Lab, file: str) -> None:
    """The run kills its leader and loses its quorum, as the board did."""
    lab.expect_holds(file)
    run = lab.directory / ".tern/runs/latest"
    summary = (run / "summary.md").read_text()
    assert re.search(r"kill n\d.*(term \d|none elected|no quorum)", summary), summary
    assert re.search("no writes for [^<]* without a quorum", (run / "report.html").read_text()), summary


def expect_clean(page: Chromium, board: Board) -> None:
    assert page.problems == [], page.problems
    assert all(url.startswith((board.url, "data:")) for url in page.requests), page.requests


def check_story(lab: Lab) -> None:
    """The story by mouse and by keyboard; text stays text; the end of the cluster; the saved file holds."""
    lab.up()
    board = lab.board()
    page = lab.browser(board)
    page.read("#verdict", "Nothing checked")
    page.click("#workload")
    page.read("#verdict", r"No violation so far[\d,]+ operations")
    file = tell_story(lab, page, page.click)
    tell_story(lab, page, page.activate)

    append(lab.log("n1"), '<img src=x onerror="alert(1)"></script> became leader\n')
    page.read("#log div", '<img src=x onerror="alert')
    board.do(f"backup {lab.directory}/<img>.db")
    page.read("#timeline-chart title", "<img>.db")
    assert page.value("$$('img').length") == 0

    lab.tern("down")
    page.read("#banner", "Cluster three is down")
    assert "cluster three is down" in board.expect_exit(0)
    page.read("#verdict", NO_VIOLATION)
    expect_clean(page, board)
    page.open("about:blank")
    expect_story_repeated(lab, file)


def check_keyboard(lab: Lab) -> None:
    """The whole story without a mouse, and a run of its file."""
    lab.up()
    board = lab.board()
    page = lab.browser(board)
    page.read("#verdict", "Nothing checked")
    page.activate("#workload")
    file = tell_story(lab, page, page.activate)
    page.activate('[data-member="n2"]')
    page.press("Escape")
    assert page.value("[document.activeElement.dataset.member, $('#subject').textContent]") == ["n2", "Cluster"]
    board.interrupt()
    page.read("#banner", "The board was stopped")
    assert ternctl(lab, "get --prefix /") == ""
    assert not list(lab.directory.glob("tern-board-*"))
    expect_clean(page, board)
    expect_story_repeated(lab, file)


def expect_refusals(lab: Lab, board: Board) -> None:
    own, foreign = {"Origin": board.origin}, f"board.example:{board.port}"
    wrong = board.path[:-2] + ("0/" if board.path[-2] != "0" else "1/")
    refused = [
        ("/", own), (wrong, own), (board.path[:-2] + "/", own), (board.path, {}), (board.path, {"Origin": "null"}),
        (board.path, {"Origin": "http://board.example"}), (board.path, {"Origin": f"http://127.0.0.1:{board.port + 1}"}),
        (board.path, {"Host": foreign, "Origin": f"http://{foreign}"}),
        (board.path, {"Host": "localhost.example", "Origin": "http://localhost.example"}),
    ]
    for path, headers in refused:
        for action in ("command", "heal", "workload/on", "save"):
            assert board.request("POST", path + action, ["pause", "n1"], **headers).status == 403, (path, headers)
        for name in ("", "events") if headers else ():
            assert board.request("GET", path + name, **headers).status == 403, (path, headers)
    assert board.request("GET", board.path + "command").status == 404
    assert board.post("command", {"words": 1})[0] == 400
    assert board.post("command", ["x" * 17_000])[0] == 413
    for words in ([], ["pause"], ["pause", "n9"], ["pause", "n1", "--for", "0s"], ["stop"], ["heal", "x"], ["down"],
                  ["pause", "n1", "-c", "five"], ["pause", "n1", "--seed", "x"], ["pause", "n1", "--for"]):
        assert board.post("command", words)[0] == 409, words
    assert board.state()["workload"] == "off" and lab.status()["activeFaults"] == []
    assert not list(lab.directory.glob("*.yaml"))
    # The same request from the page is the cluster's first fault.
    assert board.post("command", ["pause", "n1", "-c", "three"])[1].startswith("n1 paused.")
    board.do("unpause n1")


def tcp_sockets() -> list[list[str]]:
    return [line.split() for line in pathlib.Path("/proc/net/tcp").read_text().splitlines()[1:]]


def stall(board: Board, log: pathlib.Path) -> socket.socket:
    """Opens a stream that is never read, and returns when the server's buffer for it is full."""
    stream = socket.socket()
    stream.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
    stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
    stream.connect(("127.0.0.1", board.port))
    stream.sendall(f"GET {board.path}events HTTP/1.1\r\nHost: localhost\r\n\r\n".encode())
    append(log, f"{'filler ' * 200}\n" * 200)
    ends = [f"0100007F:{port:04X}" for port in (board.port, stream.getsockname()[1])]

    def is_full() -> bool:
        queues = {next(row[4][:8] for row in tcp_sockets() if row[1:3] == ends)
                  for _ in zip(range(3), board.states(), strict=False)}
        return len(queues) == 1 and int(queues.pop(), 16) > 0

    eventually(is_full, "a full socket buffer")
    return stream


def check_guards(lab: Lab) -> None:
    """Refused requests change nothing; stalled and closed browsers hold nothing up; status --watch."""
    lab.up()
    board = lab.board()
    listeners = [row[1] for row in tcp_sockets() if row[3] == "0A" and row[1].endswith(f":{board.port:04X}")]
    assert listeners == [f"0100007F:{board.port:04X}"], listeners
    terminal, its_end = pty.openpty()
    lab.environment["TERM"] = "xterm"
    watch = lab.start("status --watch", its_end)
    with (lab.directory / "events").open("wb") as output:
        piped = lab.start("status --watch", output)

    def expect_frame(pattern: str) -> None:
        screen, deadline = "", time.monotonic() + PATIENCE
        while not any(re.search(pattern, frame, re.DOTALL) for frame in screen.split("\x1b[H")[1:]):
            assert select.select([terminal], [], [], max(0, deadline - time.monotonic()))[0], screen
            screen += os.read(terminal, 1 << 16).decode(errors="replace")

    expect_frame("no active fault.*MEMBER.*latest events")
    eventually(lambda: "MEMBER" in (lab.directory / "events").read_text(), "the table in a pipe")
    expect_refusals(lab, board)
    expect_frame("no active fault.*latest events.*fault 1 pause n1: healed")

    assert board.post("workload/on")[0] == 204
    with stall(board, lab.log("n2")):
        stall(board, lab.log("n2")).close()
        before = lab.status()["revision"]
        board.do("cut n1 n2 --one-way")
        expect_frame("1 active fault.*fault 2: cut n1 n2 --one-way")
        board.state(lambda state: state["faults"] and state["writes"]["title"] == "Writes work")
        eventually(lambda: lab.status()["revision"] > before + 5, "the workload's writes")
        assert "affects only the lab's clients" in board.post("command", ["cut", "n1", "c99", "--seed=7"])[1]
        assert lab.status()["activeFaults"][-1]["seed"] == 7
        board.do("heal 2 3")
        os.kill(lab.status()["supervisor"]["pid"], signal.SIGKILL)
        assert "the supervisor of cluster three was killed" in board.expect_exit(0)
    expect_frame("was killed")
    assert watch.wait(PATIENCE) == 0 and piped.wait(PATIENCE) == 0
    events = (lab.directory / "events").read_text()
    assert "\x1b" not in events and events.count("LAG") == 1 and "fault 1 pause n1: healed" in events, events


def check_successor(lab: Lab) -> None:
    """A board that misses the end of its cluster neither judges the next one nor deletes keys there."""
    lab.up()
    board = lab.board()
    assert board.post("workload/on")[0] == 204
    board.state(lambda state: state["verdict"]["tone"] == "holds")
    key = eventually(lambda: ternctl(lab, "get --prefix --keys-only /tern-board-").split(), "a key")[0] + "-kept"
    board.process.send_signal(signal.SIGSTOP)
    lab.tern("down -v")
    lab.up()
    ternctl(lab, f"put {key} 1")
    board.process.send_signal(signal.SIGCONT)
    assert "violation" not in board.expect_exit(0)
    assert ternctl(lab, f"get {key}").split() == [key, "1"]


def check_operations(lab: Lab) -> None:
    """Every possible kind is offered; operations, a stop and a restore are saved and repeated."""
    lab.up("--nodes 4 --disk-faults")
    board = lab.board()
    page = lab.browser(board)
    page.click("#workload")
    page.click(offer("add"))
    page.read("#result.holds", "add: done")
    board.do("add n6 --learner")
    verbs = set()
    for subject in ('[data-member="n6"]', '[data-member="n1"]', '[data-member="n2"]', '[data-link="n1 clients"]', "#back"):
        page.click(subject)
        verbs |= set(page.value("$$('#offers [data-verb]').map((e) => e.dataset.verb)"))
    # A downgrade starts from 3.6, the version that ternd reports.
    offered = possible_verbs(board) - ({"downgrade"} if lab.store == "etcd" else set())
    assert verbs == offered, verbs ^ offered
    for member, verb in (("n6", "remove"), ("n2", "slow-disk"), ("n3", "stop")):
        page.click(f'[data-member="{member}"]')
        page.click(offer(verb))
        page.read("#result.holds", f"tern {verb} {member}")
    page.click("#heal")
    page.read("#result.holds", "tern start n3")
    for command in ("slow-disk n1 5ms", "restart n1", "power-loss @all", "start n1 n2 n3", "heal --all"):
        board.do(command)
    board.state(lambda state: state["writes"]["title"] == "Writes work")
    page.click("#back")
    for verb in ("compact", "backup", "restore"):
        page.click(offer(verb))
        page.read("#result.holds", f"tern {verb}")
    page.read("#verdict", "a restore ended the workload")
    board.state(lambda state: state["workload"] == "off")
    page.wait("$('#workload').ariaChecked === 'false'")
    page.click("#workload")
    page.read("#writes", "Writes work")
    page.read("#verdict", "No violation so far")
    file = board.post("save")[1].split()[2]
    saved = [fault.split()[0] for fault in saved_faults(file) if not fault.startswith("move-leader")]
    expected = ["add", "remove", "slow-disk", "stop", "power-loss", "compact", "backup", "restore"]
    assert list(dict.fromkeys(saved)) == expected, saved
    assert saved.count("add") == saved.count("stop") == 2 and saved.count("power-loss") > 1, saved
    expect_clean(page, board)
    lab.tern("down")
    board.expect_exit(0)
    lab.expect_holds(file)


def write_experiment(lab: Lab, cluster: str, rest: str) -> str:
    text = f"apiVersion: tern/v1\nkind: Experiment\ncluster: {cluster}\nstore: {lab.store}\nrate: 50\n{rest}\n"
    (lab.directory / "try.yaml").write_text(text)
    return "try.yaml"


def check_run(lab: Lab) -> None:
    """A fault by a click is part of the run's history; a stalled browser does not slow the load; the verdict."""
    file = write_experiment(lab, "three", 'duration: 20s\nschedule: [{at: 1s, fault: "pause n3", for: 300ms}]')
    board = lab.board(f"run {file} --board")
    page = lab.browser(board)
    page.read("#name", "load")
    page.read("#faults li", "pause n3")
    page.click('[data-link="n1 n2"]')
    page.click(offer("cut"))
    page.read("#result.holds", 'fault: "cut n1 n2"')
    assert board.post("command", ["compact"])[0] == 409 and board.post("workload/on")[0] == 404
    saved = board.post("save")[1].split()[2]
    run = lab.directory / ".tern/runs/latest"
    with stall(board, next(run.parent.glob("*/logs/n2.log"))):
        page.read("#banner", "The run has ended.*Holds")
    page.read("#verdict.holds", "the verdict of the run")
    board.expect_exit(0)
    assert "cut n1 n2" in (run / "summary.md").read_text()
    # The experiment asks for 1,000.
    assert json.loads((run / "verdict.json").read_text())["operations"]["ok"] > 600
    expect_clean(page, board)
    lab.expect_holds(saved)


def check_late(lab: Lab) -> None:
    """A fault that still waits for a leader when the load ends is healed too."""
    rest = 'duration: 7s\nschedule: [{at: 1s, fault: "isolate @all"}]'
    board = lab.board(f"run {write_experiment(lab, 'three', rest)} --board")
    board.state(lambda state: state["phase"] == "load")
    late = time.monotonic() + 6
    board.state(lambda _: time.monotonic() > late)
    board.do("kill @leader")
    board.expect_exit(0)


def check_witness(lab: Lab) -> None:
    """A violation's witness appears, in a run and under the board's own workload."""
    rest = 'workload: {reads: serializable, keys: 2}\nclientPinning: [n1, n2]\nduration: 60s\n'
    page = Chromium(lab.directory / "profile")
    lab.cleanup.callback(page.close)
    # The first stale read ends the run, so a program holds the load back until the page is connected.
    (lab.directory / "gate.sh").write_text("until [ -e connected ]; do sleep 0.1; done; echo open; exec sleep 600\n")
    board = lab.board(f"run {write_experiment(lab, 'three', rest)} --board --ready open -- sh gate.sh")
    page.open(board.url)
    page.read("#name", "setup")
    (lab.directory / "connected").touch()
    board.state(lambda state: state["phase"] != "setup")
    # A stale read may end the load even before the partition.
    board.post("command", ["isolate", "n1"])
    page.read("#verdict.violated")
    page.read("#witness .knobtext", "B")
    board.expect_exit(1)
    page.screenshot(lab.pictures / "witness.png")

    lab.up()
    board = lab.board()
    page.open(board.url)
    page.click("#workload")
    page.read("#writes", "Writes work")
    # For the checker, keys that another client deletes are lost writes.
    eventually(lambda: ternctl(lab, "del --prefix /tern-board-") and page.value("Boolean($('#verdict.violated'))"),
               "a violation")
    page.read("#witness .story")
    board.state(lambda state: state["workload"] == "off")
    assert board.post("workload/on")[0] == 204
    page.read("#verdict.violated", "Violated earlier")
    board.process.send_signal(signal.SIGINT)
    found = re.search(r"a violation was found: (.*report\.html)", board.expect_exit(1))
    assert found and "Violated" in pathlib.Path(found[1]).read_text()


def check_clusters(lab: Lab) -> None:
    """The workload and the saved file work with TLS and users, and in network namespaces; so does a run."""
    for cluster, fault in (("secure", "slow n1 n2 20ms"), ("netns", "lossy n1 n2 20%")):
        lab.up(cluster)
        board = lab.board()
        assert board.post("workload/on")[0] == 204
        board.state(lambda state: state["writes"]["title"] == "Writes work")
        board.do(fault)
        file = board.post("save")[1].split()[2]
        assert "faults are still active" in board.interrupt()
        lab.expect_holds(file)
        lab.tern("down -v")
    board = lab.board(f"run {write_experiment(lab, 'netns', 'duration: 5s')} --board")
    board.state(lambda state: state.get("writes", {}).get("title") == "Writes work")
    board.expect_exit(0)


def stage(lab: Lab, members: int) -> Chromium:
    """A board with a dead leader, an election and faults on links."""
    lab.up(f"--nodes {members} --name demo")
    board = lab.board()
    page = lab.browser(board)
    page.click("#workload")
    page.read("#verdict", r"\d{3} operations")
    board.do("pause @leader --for 4s")
    board.state(lambda state: not state["faults"])
    page.read("#verdict", r"([4-9]\d\d|,\d{3}) operations")
    old = leader_on(page)
    board.do("kill @leader")
    new = leader_on(page, but=old)
    others = [f"n{number}" for number in range(1, members + 1) if f"n{number}" not in (old, new)]
    if members > 3:
        time.sleep(2)
        board.do(f"cut {others[1]} {others[2]}")
    if members != 5:
        board.do(f"slow {new} {others[0]} 20ms")
        board.do(f"cut {others[-1]} @clients --one-way")
    time.sleep(3)
    page.read("#faults li", "kill @leader")
    page.click(f'[data-member="{new}"]')
    page.value("scrollTo(0, 0)")
    return page


OVERLAPS = """$$('.card').map((e) => e.getBoundingClientRect()).flatMap((a, i, all) => all.slice(i + 1)
    .filter((b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).length"""


def check_pictures(lab: Lab) -> None:
    """Screenshots with three and seven members; nothing is wider than the screen, and no members overlap."""
    for members in (3, 7):
        page = stage(lab, members)
        for name, width in (("desktop", 1280), ("phone", 360)):
            for scheme in ("light", "dark"):
                page.screen(width, 900, scheme)
                page.wait(f"document.documentElement.scrollWidth <= {width} && {OVERLAPS} === 0")
                page.screenshot(lab.pictures / f"{members}-{name}-{scheme}.png")
        assert page.problems == [], page.problems
        lab.tern("down -v")


# The parts that reach out of the window, or whose foot something covers.
OUT_OF_SIGHT = """['#ring', '#failover', '#timeline-chart > svg', '#offers .offer'].filter((selector) => {
    const e = $(selector), box = e.getBoundingClientRect();
    return scrollY > 0 || box.top < 0 || box.left < 0 || box.right > innerWidth || box.bottom > innerHeight
        || !e.contains(document.elementFromPoint(box.left + box.width / 2, box.bottom - 2));
})"""


def check_laptop(lab: Lab) -> None:
    """A window of 1366 x 650 shows the ring, the last failover and the timeline, whatever is selected."""
    for members in (3, 5):
        page = stage(lab, members)
        page.screen(1366, 650)
        page.read("#failover", rf"^Last failover: {TIME}after #\d+ ")
        # The box with a result must cover nothing either.
        page.click("#save")
        page.click("#result.holds summary")
        for name, subject in (("member", '[data-member="n1"]'), ("link", '[data-link="n1 clients"]'), ("cluster", "#back")):
            page.click(subject)
            page.value("scrollTo(0, 0)")
            page.screenshot(lab.pictures / f"{members}-laptop-{name}.png", down_to="#timeline")
            hidden = page.value(OUT_OF_SIGHT)
            assert hidden == [], f"{members} members, {name} selected: {hidden} out of sight"
            assert page.value(OVERLAPS) == 0
        assert page.problems == [], page.problems
        lab.tern("down -v")


IS_LONG_NAME_CUT = """(() => {
    const name = $('.card.leader .title b');
    name.textContent = 'green-replica-1';
    return name.scrollWidth > name.clientWidth;
})()"""


def check_system(lab: Lab) -> None:
    """A system has no terms and no known quorum, and its client performs the workload."""
    (lab.directory / "system.yaml").write_text(lab.tern("init --system"))
    lab.tern("up system.yaml")
    board = lab.board()
    # The second period would read the values of the first, if they had the same keys.
    for _ in range(2):
        assert board.post("workload/on") == (204, "")
        board.state(lambda state: state["verdict"]["title"] == "No violation so far")
        board.post("workload/off")
    page = lab.browser(board)
    assert "term" not in page.read('.card.leader [data-member="db1"]', "leader")
    page.click('[data-member="db1"]')
    verbs = set(page.value("$$('#offers [data-verb]').map((e) => e.dataset.verb)"))
    assert "kill" in verbs and verbs <= possible_verbs(board), verbs - possible_verbs(board)
    page.click("#back")
    board.do("kill db2")
    page.read("#quorum b", "1 of 2 running")
    page.screenshot(lab.pictures / "system.png", down_to="#timeline")
    page.screen(390, 844)
    assert not page.value(IS_LONG_NAME_CUT)
    assert page.problems == [], page.problems
    board.post("heal")
    assert board.post("save")[0] == 200
    assert "keys are left" in board.interrupt()
    # This system has no command for move-leader.
    lab.tern("run board-1.yaml --dry-run")


def check_readme(lab: Lab) -> None:
    """The README's picture."""
    stage(lab, 5).screenshot(lab.pictures / "board.png", down_to="#timeline")


CHECKS = {check.__name__.removeprefix("check_"): check for check in (
    check_story, check_guards, check_successor, check_keyboard, check_operations, check_run, check_late,
    check_witness, check_clusters, check_pictures, check_laptop, check_system, check_readme)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tern", type=os.path.abspath)
    parser.add_argument("--store", choices=["etcd", "tern"], default="etcd")
    parser.add_argument("--pictures", type=pathlib.Path, default=pathlib.Path(".tern/board"))
    parser.add_argument("checks", nargs="*", metavar="CHECK")
    arguments = parser.parse_intermixed_args()
    if unknown := [name for name in arguments.checks if name not in CHECKS]:
        parser.error(f"there is no check {unknown[0]}; choose from {', '.join(CHECKS)}")
    arguments.pictures.mkdir(parents=True, exist_ok=True)
    for name in arguments.checks or [name for name in CHECKS if name != "readme"]:
        start = time.monotonic()
        with contextlib.ExitStack() as cleanup:
            directory = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="board-", ignore_cleanup_errors=True))
            try:
                CHECKS[name](Lab(arguments.tern, arguments.store, pathlib.Path(directory), arguments.pictures, cleanup))
            except InconclusiveRun as error:
                kept = shutil.copytree(f"{directory}/.tern/runs/latest", arguments.pictures / name, dirs_exist_ok=True)
                print(f"{error}board: a run of {name} was Inconclusive; its files are in {kept}", file=sys.stderr)
                sys.exit(2)
        print(f"board: {name} passed on {arguments.store} in {time.monotonic() - start:.0f} s", flush=True)


if __name__ == "__main__":
    main()
