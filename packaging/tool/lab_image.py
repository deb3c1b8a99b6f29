"""The lab image (docs/lab-image.md): a layer with Debian, and one with the files of Tern's package."""
import inspect
import os
import pathlib
import re
import shutil

import oci
from files import PACKAGING, Directory, File, PackagingError, Release, copy, gzipped, output, tar

SUITE = "trixie"
PUBLIC_MIRROR = "http://deb.debian.org/debian"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
PACKAGES = """
    libcrypt1 liblmdb0 libnghttp2-14 libssl3t64 libstdc++6 libsystemd0 libyaml-0-2
    ca-certificates curl etcd-client etcd-server iproute2 nftables procps python3 tini
""".split()
# mmdebstrap copies these from the build machine, or writes its mirror and proxy into them.
MACHINE_FILES = "etc/hostname etc/resolv.conf etc/apt/sources.list etc/apt/apt.conf.d/99mmdebstrap"
SETTINGS = {
    "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/home/lab", "LANG=C.UTF-8"],
    # tini reaps orphans, and passes signals to a shell's children too.
    "Entrypoint": ["as-owner", "tini", "-s", "-g", "--"],
    "Cmd": ["tern", "run", "demo", "--store", "tern"],
    "WorkingDir": "/lab",
}


def archive(tree: dict[str, File], debian: bytes, release: Release) -> bytes:
    files = {
        **{f"usr/{path}": entry for path, entry in tree.items()},
        "usr/local/bin/as-owner": copy(PACKAGING / "lab/as-owner", 0o755),
        "etc/apt/sources.list": File("".join(f"{line}\n" for line in sources(PUBLIC_MIRROR)).encode()),
        "dev": Directory(),
        "home/lab": Directory(0o1777),
        "lab": Directory(0o1777),
    }
    return oci.archive("tern-lab", "latest", [debian, gzipped(tar(files, release.time), 6)], SETTINGS, release)


def sources(mirror: str) -> list[str]:
    return [f"deb [signed-by={KEYRING}] {mirror}{suffix} {SUITE}{suffix} main" for suffix in ("", "-security")]


def debian_layer(release: Release, scratch: pathlib.Path, kept: pathlib.Path | None) -> bytes:
    """Builds the layer, unless the folder `kept` has one from this recipe."""
    recipe = oci.digest(repr((SUITE, PACKAGES, MACHINE_FILES, inspect.getsource(bootstrap))).encode())[-12:]
    path = (kept or scratch) / f"debian-{release.architecture}-{recipe}.tar.gz"
    if not path.exists():
        path.parent.mkdir(parents=True, exist_ok=True)
        partial = path.with_suffix(f".{os.getpid()}")
        partial.write_bytes(gzipped(bootstrap(release, scratch), 6))
        partial.rename(path)
    return path.read_bytes()


def bootstrap(release: Release, scratch: pathlib.Path) -> bytes:
    """Without root, mmdebstrap works in a user namespace. It starts no service."""
    if not shutil.which("mmdebstrap"):
        raise PackagingError("the lab image needs mmdebstrap; scripts/prepare package installs it")
    mirror = (os.environ.get("TERN_DEBIAN_MIRROR") or PUBLIC_MIRROR).rstrip("/")
    environment = {name: value for name, value in os.environ.items() if name.lower().endswith("_proxy")}
    # apt reaches the mirror as it does on this machine. A proxy's password must not be in a command line.
    access = re.findall(r"(?m)^Acquire::(?:https?::|Check-).*\n", output("apt-config", "dump"))
    environment |= {"APT_ACCESS": "".join(access), "SOURCE_DATE_EPOCH": str(release.time)}
    target = scratch / "debian.tar"
    try:
        output("mmdebstrap", "--variant=apt", f"--mode={'root' if os.geteuid() == 0 else 'unshare'}",
               f"--include={','.join(PACKAGES)}", "--dpkgopt=force-unsafe-io",
               "--dpkgopt=path-exclude=/usr/share/locale/*/*", "--dpkgopt=path-exclude=/usr/share/man/*.gz",
               '--setup-hook=printenv APT_ACCESS >"$1/etc/apt/apt.conf.d/99mmdebstrap"',
               f'--customize-hook=cd "$1" && rm -f {MACHINE_FILES}', "--skip=output/dev",
               SUITE, target, *sources(mirror), env=environment, cwd="/", umask=0o022)
    except PackagingError as error:
        raise PackagingError(f"{error}\nThe lab image needs a Debian mirror, and either root or a range in /etc/subuid;"
                             " --no-lab-image leaves it out") from None
    return target.read_bytes()
