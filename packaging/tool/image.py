"""An OCI image of ternd and ternctl with the libraries they load, laid out like the one of kubeadm's etcd pod."""
import datetime
import hashlib
import json
import os
import pathlib
import re

from files import Directory, File, Link, PackagingError, copy, gzipped, output, tar

TYPE = "application/vnd.oci.image."
AUTHORITIES = pathlib.Path("/usr/share/ca-certificates/mozilla")


def archive(tree, programs, release):
    """The image's layout as a tar archive; `manifest.json` is what `docker load` looks for."""
    # kubeadm compares tags as versions of etcd, and skips the upgrade to one that looks older.
    tag = re.search(r"^etcd Version: (\S+)", output(programs / "ternd", "--version"), re.MULTILINE)[1]
    name, files = f"tern:{tag}", {}

    def blob(kind, content):
        digest = hashlib.sha256(content).hexdigest()
        files[f"blobs/sha256/{digest}"] = File(content)
        return {"mediaType": TYPE + kind, "digest": f"sha256:{digest}", "size": len(content)}

    def path(descriptor):
        return "blobs/" + descriptor["digest"].replace(":", "/")

    plain = tar(root(tree, programs), release.time)
    layer = blob("layer.v1.tar+gzip", gzipped(plain, 6))
    platform = {"os": "linux", "architecture": release.architecture}
    created = datetime.datetime.fromtimestamp(release.time, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    config = blob("config.v1+json", encoded({
        **platform,
        "created": created,
        "config": {
            "Env": ["PATH=/usr/local/bin"],
            "Cmd": ["/usr/local/bin/etcd"],
            "WorkingDir": "/var/lib/etcd",
            "ExposedPorts": {"2379/tcp": {}, "2380/tcp": {}},
            "Labels": {"org.opencontainers.image.title": "tern", "org.opencontainers.image.version": release.version},
        },
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(plain).hexdigest()}"]},
        "history": [{"created": created, "created_by": "scripts/package"}],
    }))
    manifest = blob("manifest.v1+json", encoded(
        {"schemaVersion": 2, "mediaType": TYPE + "manifest.v1+json", "config": config, "layers": [layer]}))
    names = {"org.opencontainers.image.ref.name": tag,
             "io.containerd.image.name": f"docker.io/library/{name}"}
    files["index.json"] = File(encoded({
        "schemaVersion": 2, "mediaType": TYPE + "index.v1+json",
        "manifests": [{**manifest, "platform": platform, "annotations": names}]}))
    files["oci-layout"] = File(encoded({"imageLayoutVersion": "1.0.0"}))
    tags = [name, f"tern:{release.version}"]
    files["manifest.json"] = File(encoded([{"Config": path(config), "RepoTags": tags, "Layers": [path(layer)]}]))
    return tar(files, release.time)


def encoded(value):
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()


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
