"""The packages for Debian: tern, and tern-etcdctl for those who want etcd's names."""
import email.utils
import hashlib

from files import PACKAGING, Directory, File, Link, copy, entries, filled, gzipped, output, write
from tree import services

# Debian's places, where they are not those below /usr.
MOVES = {"lib/systemd/": "lib/systemd/", "share/zsh/site-functions/": "usr/share/zsh/vendor-completions/"}


def packages(tree, programs, release, scratch, out):
    # With its path, or a ternd left in /usr/local/bin would run instead, and no upgrade would reach it.
    files = {placed(path): entry for path, entry in (tree | services("/usr/bin/ternd")).items()}
    files["etc/default/ternd"] = files.pop("usr/share/tern/default/ternd")
    files["etc/needrestart/conf.d/tern.conf"] = copy(PACKAGING / "debian/needrestart.conf")
    # systemd makes it at a member's first start, but etcd's data or a restored backup is put there before that.
    files["var/lib/tern"] = Directory()
    names = {"usr/share/doc/tern-etcdctl/copyright": tree["share/doc/tern/copyright"]}
    for name in ("etcdctl", "etcdutl"):
        names[f"usr/bin/{name}"] = Link("ternctl")
        names[f"usr/share/man/man1/{name}.1.gz"] = Link("ternctl.1.gz")
    return [
        package("tern", files, release, scratch, out, libraries=libraries(programs, scratch)),
        package("tern-etcdctl", names, release, scratch, out),
    ]


def placed(path):
    for start, other in MOVES.items():
        if path.startswith(start):
            return other + path[len(start):]
    return f"usr/{path}"


def libraries(programs, scratch):
    """The packages that the programs load, each with the first version that has all they use."""
    (scratch / "debian").mkdir()
    (scratch / "debian/control").touch()
    return output("dpkg-shlibdeps", "-O", *sorted(programs.iterdir()), cwd=scratch).strip().split("=", 1)[1]


def package(name, files, release, scratch, out, **values):
    source, files = PACKAGING / "debian" / name, dict(files)
    changes = (f"tern ({release.version}) unstable; urgency=medium\n\n  * See CHANGELOG.md.\n\n"
               f" -- {release.maintainer}  {email.utils.formatdate(release.time).replace('-0000', '+0000')}\n")
    files[f"usr/share/doc/{name}/changelog.gz"] = File(gzipped(changes.encode()))
    if (source / "lintian-overrides").exists():
        files[f"usr/share/lintian/overrides/{name}"] = copy(source / "lintian-overrides")
    plain = {path: entry.content for path, entry in entries(files) if isinstance(entry, File)}
    size = len(entries(files)) + sum(len(content) // 1024 for content in plain.values())
    control = {
        "control": filled(source / "control", size=size, **vars(release), **values),
        "conffiles": File("".join(f"/{path}\n" for path in plain if path.startswith("etc/")).encode()),
        "md5sums": File("".join(f"{hashlib.md5(content).hexdigest()}  {path}\n"
                                for path, content in plain.items() if not path.startswith("etc/")).encode()),
    }
    control |= {script.name: copy(script, 0o755) for script in source.glob("p*")}
    files |= {f"DEBIAN/{path}": entry for path, entry in control.items() if entry.content}
    write(files, scratch / name, release.time)
    architecture = output("sed", "-n", "s/^Architecture: //p", scratch / name / "DEBIAN/control").strip()
    path = out / f"{name}_{release.version}_{architecture}.deb"
    # A fast level, for three programs of 70 MB.
    output("dpkg-deb", "--root-owner-group", "-Zxz", "-z1", "--build", scratch / name, path,
           env={"SOURCE_DATE_EPOCH": str(release.time)})
    return path
