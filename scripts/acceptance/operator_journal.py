"""The stops and starts of members that systemd was asked for, as its journal has them."""
import dataclasses
import json

from operator_site import shell

STARTING = "7d4958e842da4a758f6c1cdc7b36dcc5"
STOPPING = "de5b426a63be47a7b6ac3eaac82e2f6f"
RESTART_SCHEDULED = "5eb03494b6584870a536b337290809b3"
# systemd's entry for `systemctl kill` has no ID.
KILLED = "on client request."
# Longer than any restart delay, so that systemd's own start is read with the entry that announces it.
LOOK_BACK_SECONDS = 30


@dataclasses.dataclass(frozen=True)
class Job:
    verb: str
    member: str

    def __repr__(self) -> str:
        return f"{self.verb} {self.member}"


def jobs_on(host: str, members: dict[str, str], since: float) -> list[tuple[float, Job]]:
    """Leaves out exits and systemd's own restarts. systemd logs a stop only for a unit that has become ready."""
    matches = " ".join(f"UNIT={unit}" for unit in members)
    output = shell(host, f"""journalctl --sync &&
        journalctl --quiet --output=json --since=@{int(since) - LOOK_BACK_SECONDS} _PID=1 {matches}""")
    jobs = []
    restarting = set()
    for entry in map(json.loads, output.splitlines()):
        unit, kind = entry["UNIT"], entry.get("MESSAGE_ID")
        moment = int(entry["_SOURCE_REALTIME_TIMESTAMP"]) / 1e6
        if kind == RESTART_SCHEDULED:
            restarting.add(unit)
        elif kind == STARTING and unit in restarting:
            restarting.remove(unit)
        elif kind == STARTING:
            jobs.append((moment, Job("start", members[unit])))
        elif kind == STOPPING or entry["MESSAGE"].endswith(KILLED):
            jobs.append((moment, Job("stop", members[unit])))
    return [(moment, job) for moment, job in jobs if moment >= since]


def requested_jobs(hosts: dict[str, dict[str, str]], since: float) -> list[Job]:
    """The jobs of all hosts, which share a clock, in their order. `hosts` has the member of each unit there."""
    timed = [item for host, members in hosts.items() for item in jobs_on(host, members, since)]
    jobs: list[Job] = []
    stopped = set()
    for _, job in sorted(timed, key=lambda item: item[0]):
        if job.verb == "start":
            stopped.discard(job.member)
            jobs.append(job)
        # A kill and the stop that follows it are one job.
        elif job.member not in stopped:
            stopped.add(job.member)
            jobs.append(job)
    return jobs
