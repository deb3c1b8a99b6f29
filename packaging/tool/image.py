"""An OCI image of ternd and ternctl with the libraries they load, laid out like the one of kubeadm's etcd pod."""
import os
import pathlib
import re

import oci
from files import Directory, File, Link, PackagingError, copy, gzipped, output, tar

AUTHORITIES = pathlib.Path("/usr/share/ca-certificates/mozilla")


def archive(tree, programs, release):
    # kubeadm compares tags as versions of etcd, and skips the upgrade to one that looks older.
    tag = re.search(r"^etcd Version: (\S+)", output(programs / "ternd", "--version"), re.MULTILINE)[1]
    settings = {
        "Env": ["PATH=/usr/local/bin"],
        "Cmd": ["/usr/local/bin/etcd"],
        "WorkingDir": "/var/lib/etcd",
        "ExposedPorts": {"2379/tcp": {}, "2380/tcp": {}},
    }
    return oci.archive("tern", tag, [gzipped(tar(root(tree, programs), release.time), 6)], settings, release)


def root(tree, programs):
    files = {f"usr/{path}": entry for path, entry in tree.items()
             if path.startswith(("share/doc/tern/licences/", "share/doc/tern/copyright"))}
    libraries = set()
    for program, names in (("ternd", ["etcd"]), ("ternctl", ["etcdctl", "etcdutl"])):
        files[f"usr/local/bin/{program}"] = tree[f"bin/{program}"]
        files |= {f"usr/local/bin/{name}": Link(program) for name in names}
        libraries |= set(re.findall(r"(/\S+) \(0x", output("ldd", programs / program)))
    files |= {library[1:]: copy(library, 0o755) for library in libraries}
    # Mozilla's alone: the machine's bundle has whatever its owner trusts.
    authorities = b"".join(path.read_bytes() for path in sorted(AUTHORITIES.glob("*.crt")))
    return files | provenance({owner(library) for library in libraries} | {"ca-certificates"}) | {
        "etc/ssl/certs/ca-certificates.crt": File(authorities),
        "usr/lib/ssl/cert.pem": Link("/etc/ssl/certs/ca-certificates.crt"),
        "etc/passwd": File(b"root:x:0:0:root:/:/sbin/nologin\n"),
        "etc/group": File(b"root:x:0:\n"),
        "etc/hosts": File(b"127.0.0.1 localhost\n::1 localhost\n"),
        "etc/nsswitch.conf": File(b"hosts: files dns\n"),
        "etc/os-release": copy("/etc/os-release"),
        "tmp": Directory(0o1777),
        "var/lib/etcd": Directory(0o700),
    }


def owner(library):
    """The Debian package of a library, which dpkg knows with or without /usr."""
    path = os.path.realpath(library)
    for known in (path, path.removeprefix("/usr")):
        try:
            return output("dpkg-query", "--search", known).splitlines()[-1].split(": ")[0]
        except PackagingError:
            continue
    raise PackagingError(f"{library} is of no Debian package, so its licence is not known")


def provenance(packages):
    """The packages' licences, and their versions where scanners of images look for them."""
    files = {f"usr/share/common-licenses/{path.name}": copy(path)
             for path in pathlib.Path("/usr/share/common-licenses").iterdir()}
    for package in packages:
        name = package.split(":")[0]
        files[f"var/lib/dpkg/status.d/{name}"] = File(output("dpkg-query", "--status", package).encode())
        files[f"usr/share/doc/{name}/copyright"] = copy(f"/usr/share/doc/{name}/copyright")
    return files
