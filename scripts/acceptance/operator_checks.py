"""What must be true of the data, the status and the units."""
import json
import re

from operator_model import Operator
from operator_site import LOCAL, require, run, shell

PROGRAMS = {"etcd": "etcd", "tern": "ternd"}


def read_status() -> dict:
    result = run("tern", "status", "c", "-o", "json")
    require(result.returncode == 0, f"tern status: {result.stderr}")
    return json.loads(result.stdout)


def check_warning(section: str, *parts: str) -> None:
    """One warning in that section of the status must contain all the parts."""
    warnings = read_status().get(section, [])
    is_said = any(all(part in warning for part in parts) for warning in warnings)
    require(is_said, f"no warning has {parts}; {section} are {warnings}")


def check_data(operator: Operator) -> None:
    """Without a quorum nothing can be read, and a later step checks the same keys."""
    site = operator.site
    site.look()
    for member in site.running:
        require(member.name not in operator.wiped, f"{member.name} was started without its data")
        program = member.command.partition(" ")[0]
        require(program.endswith("/" + PROGRAMS[operator.store]), f"{member.name} runs {program}")
        if site.has_quorum:
            keys = site.keys(member)
            require(keys == operator.acknowledged, f"{member.name} differs in {keys ^ operator.acknowledged}")
            operator.missed.pop(member.name, None)
            require(set(site.peer_urls(member)) == set(site.members), f"{member.name} lists other members")


def check_status(operator: Operator) -> None:
    site = operator.site
    status = read_status()
    hosts = site.look()
    warnings = [*status.get("unitWarnings", []), *status.get("conflicts", []), status.get("backupWarning", "")]

    def warns_if(is_true: bool, pattern: str) -> None:
        is_said = any(re.search(pattern, warning) for warning in warnings)
        require(is_said == is_true, f"'{pattern}' is {is_true}, but the status says {warnings}")

    shown = {member["process"]["member"]: member["process"] for member in status["members"]}
    require(set(shown) == set(site.members), f"the status lists {sorted(shown)}")
    for member in site.members.values():
        warns_if(member.host in site.lost, f"{member.host} cannot be reached")
    for member in site.reachable:
        host = hosts[member.host]
        place = "" if member.host == LOCAL else f" on {member.host}"
        has_file = member.unit in host.unit_files
        require(shown[member.name].get("unitPID", 0) == member.pid, f"the status has {shown[member.name]}")
        warns_if(not host.is_timer_active, f"timer{place} is stopped")
        warns_if(not host.is_enabled, f"on {member.host} do not start at boot")
        warns_if(not has_file, f"{member.unit} .* is missing")
        warns_if(member.name in operator.wiped, rf"data of [n\d, ]*\b{member.name}\b")
        if has_file and not operator.may_trust_old_ca(member):
            warns_if(bool(member.pid) and not operator.has_settings(member), f"{member.name} .* old settings")
    if status["leader"] in site.members:
        require(site.members[status["leader"]].host not in site.lost, "the status names a lost leader")
    if site.has_quorum:
        leader = site.members.get(status["leader"])
        require(leader and site.leads(leader), f"the status names the leader '{status['leader']}'")


def check_converged(operator: Operator) -> None:
    """What must hold as soon as tern up or tern units install has succeeded."""
    site = operator.site
    for name, host in site.look().items():
        units = sorted(member.unit for member in site.members.values() if member.host == name)
        require(sorted(host.unit_files) == units, f"{name} has the units {host.unit_files}")
        require(host.is_timer_active == bool(units), f"the timer on {name} is wrong for the members {units}")
        if units:
            require(host.is_enabled, f"{name} does not start at boot")
            shell(name, f"systemctl show -p ExecStart tern-c.backup.service | grep -q -e '--keep={operator.file.keep} '")
    for member in site.members.values():
        require(member.pid, f"{member.name} is down")
        # One or two members cannot restart without losing the quorum.
        require(len(site.members) < 3 or operator.has_settings(member), f"{member.name} has old settings")


def check_backups(operator: Operator, key: str) -> None:
    for host in sorted({member.host for member in operator.site.members.values()}):
        shell(host, f"grep -q {key} {operator.site.snapshots}/latest.db")
