#!/usr/bin/env python3
"""A Debian virtual machine under QEMU's software emulation, for container engines and the kubelet.

It has no network device. Its state is in one folder, whose subfolder `share` is /share in the guest.
`scripts/prepare virtual-machine` installs the tools.

    virtual_machine.py FOLDER boot             runs the machine until it is stopped, and keeps its disk
    virtual_machine.py FOLDER root COMMAND     runs a bash command in it as root
    virtual_machine.py FOLDER user COMMAND     the same, in a login session of an ordinary user with sudo
    virtual_machine.py FOLDER stop
"""
import base64
import contextlib
import fcntl
import json
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from typing import Any

import virtual_machine_disk

BOOT_SECONDS_MAX = 600
# With random addresses, QEMU would translate the shared libraries again for every process.
KERNEL_ARGUMENTS = ("norandmaps mitigations=off init_on_alloc=0 nowatchdog no_timer_check tsc=reliable "
                    "cryptomgr.notests console=ttyS0 quiet panic=-1 systemd.default_timeout_start_sec=600")


class MachineError(Exception):
    pass


class Machine:
    """A running machine. Several threads or processes may use it at once."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder.resolve()
        self.share = self.folder / "share"

    def run(self, command: str, *, user: bool = False, check: bool = True,
            timeout: float = 1800) -> subprocess.CompletedProcess[str]:
        """Runs a bash command and waits for its output. After a timeout the command is left running."""
        login = ["runuser", "--login", virtual_machine_disk.USER] if user else ["HOME=/root", "bash"]
        process = self.ask("guest-exec", {"path": "env", "arg": [*login, "-c", command], "capture-output": True})
        started = time.monotonic()
        while not (status := self.ask("guest-exec-status", process))["exited"]:
            elapsed = time.monotonic() - started
            if elapsed > timeout:
                raise MachineError(f"still running after {timeout:g} s: {command}")
            time.sleep(min(2, 0.1 + elapsed / 10))
        out, err = (base64.b64decode(status.get(key, "")).decode(errors="replace") for key in ("out-data", "err-data"))
        code = status["exitcode"] if "exitcode" in status else 128 + status["signal"]
        if check and code != 0:
            raise MachineError(f"exit status {code}: {command}\n{out}{err}")
        return subprocess.CompletedProcess(command, code, out, err)

    def ask(self, request: str, arguments: dict[str, Any], timeout: float = 120) -> Any:
        """One request to QEMU's guest agent, which serves one connection at a time."""
        identifier = uuid.uuid4().hex
        with (self.folder / "agent.lock").open("w") as lock, socket.socket(socket.AF_UNIX) as agent:
            fcntl.flock(lock, fcntl.LOCK_EX)
            agent.settimeout(timeout)
            agent.connect(str(self.folder / "agent"))
            agent.sendall(json.dumps({"execute": request, "arguments": arguments, "id": identifier}).encode() + b"\n")
            with agent.makefile() as lines:
                # Replies to abandoned requests may come first.
                reply = next((json.loads(line) for line in lines if identifier in line), None)
        if reply is None:
            raise MachineError(f"the machine in {self.folder} has stopped")
        if "error" in reply:
            raise MachineError(f"{request}: {reply['error']['desc']}")
        return reply["return"]


def launch(machine: Machine, cpus: int, counts_instructions: bool) -> subprocess.Popen[bytes]:
    base = virtual_machine_disk.built()
    machine.share.mkdir(parents=True, exist_ok=True)
    overlay = f"{base.name}.qcow2"
    if not (machine.folder / overlay).exists():
        subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", base / "disk", overlay],
                       cwd=machine.folder, check=True)
    return subprocess.Popen([
        "setpriv", "--pdeathsig", "TERM", "qemu-system-x86_64", "-nodefaults", "-no-reboot", "-pidfile", "pid",
        "-accel", "tcg", "-cpu", "Nehalem", "-smp", str(cpus), "-m", "4G",
        *(["-icount", "shift=1"] if counts_instructions else []),
        "-display", "none", "-nic", "none", "-serial", "file:console.log", "-device", "virtio-rng-pci",
        "-kernel", base / "vmlinuz", "-initrd", base / "initrd.img", "-append", KERNEL_ARGUMENTS,
        "-drive", f"file={overlay},if=virtio,cache=unsafe",
        "-virtfs", "local,path=share,mount_tag=share,security_model=none",
        "-chardev", "socket,id=agent,path=agent,server=on,wait=off", "-device", "virtio-serial-pci",
        "-device", "virtserialport,chardev=agent,name=org.qemu.guest_agent.0",
    ], cwd=machine.folder, stdin=subprocess.DEVNULL)


def wait_for_boot(machine: Machine, qemu: subprocess.Popen[bytes]) -> None:
    deadline = time.monotonic() + BOOT_SECONDS_MAX
    while qemu.poll() is None and time.monotonic() < deadline:
        try:
            machine.ask("guest-ping", {}, timeout=10)
        except (OSError, MachineError):
            time.sleep(1)
        else:
            machine.run("systemctl start multi-user.target", timeout=BOOT_SECONDS_MAX)
            return
    console = machine.folder / "console.log"
    last_lines = console.read_text(errors="replace")[-2000:] if console.exists() else ""
    raise MachineError(f"the machine did not boot\n{last_lines}")


@contextlib.contextmanager
def booted(folder: pathlib.Path | None = None, cpus: int = 1, counts_instructions: bool = False) -> Iterator[Machine]:
    """Boots a machine. Its disk is kept in the folder, or thrown away if there is none.

    With `counts_instructions`, an instruction takes 2 ns on the guest's clock, however slow the emulation is.
    """
    with tempfile.TemporaryDirectory(prefix="tern-vm-") as scratch:
        machine = Machine(folder or pathlib.Path(scratch))
        if is_running(machine):
            raise MachineError(f"a machine is already running in {machine.folder}")
        qemu = launch(machine, cpus, counts_instructions)
        try:
            wait_for_boot(machine, qemu)
            yield machine
        finally:
            with contextlib.suppress(OSError, MachineError):
                machine.run("sync", timeout=60)
            qemu.terminate()
            qemu.wait()


def is_running(machine: Machine) -> bool:
    """QEMU locks its pid file while it runs."""
    try:
        with (machine.folder / "pid").open() as file:
            fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except FileNotFoundError:
        return False
    except BlockingIOError:
        return True
    return False


def main() -> int:
    match sys.argv[1:]:
        case [folder, "boot"]:
            with booted(pathlib.Path(folder)) as machine:
                print("ready", flush=True)
                while is_running(machine):
                    time.sleep(1)
        case [folder, "root" | "user" as account, command]:
            result = Machine(pathlib.Path(folder)).run(command, user=account == "user", check=False)
            sys.stdout.write(result.stdout)
            sys.stderr.write(result.stderr)
            return result.returncode
        case [folder, "stop"]:
            Machine(pathlib.Path(folder)).ask("guest-exec", {"path": "systemctl", "arg": ["poweroff", "--force"]})
        case _:
            print(__doc__, file=sys.stderr)
            return 64
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (MachineError, OSError, subprocess.CalledProcessError) as error:
        print(f"virtual machine: {error}", file=sys.stderr)
        sys.exit(3)
