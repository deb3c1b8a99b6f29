"""Builds the disk, kernel and initrd of the virtual machine, once per recipe. Needs root, and starts no service."""
import fcntl
import hashlib
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "tern"
ADDRESS = "192.0.2.10"
USER = "user"

# Debian 13 has containerd 1.7, which Kubernetes supports up to 1.35.
RELEASE = "trixie"
PACKAGES = """
    linux-image-amd64 initramfs-tools zstd systemd-sysv udev dbus-user-session libpam-systemd qemu-guest-agent
    containerd runc docker.io docker-cli apparmor iptables
    podman crun netavark passt uidmap catatonit
    sudo python3 curl ca-certificates procps iproute2 nftables liblmdb0 libnghttp2-14
""".split()

# Debian's initrd runs udev, which is slow under emulation. This one only mounts the disk.
INITRD = r"""
mkdir -p /tmp/initrd && cd /tmp/initrd
mkdir dev root
cp -a --parents /usr/lib/klibc* .
ln -s usr/lib lib
printf '#!/usr/lib/klibc/bin/sh\nPATH=/usr/lib/klibc/bin\n' >init
for module in $(modprobe -S "$(ls /usr/lib/modules)" --show-depends -a virtio_blk crc32c_generic ext4 |
        awk '$1 == "insmod" && !seen[$2]++ { print $2 }'); do
    zstd -dc "$module" >"$(basename "$module" .xz)"
    echo "insmod /$(basename "$module" .xz)" >>init
done
cat >>init <<END
mount -t devtmpfs dev /dev
mount -t ext4 -o noinit_itable /dev/vda /root
mount -o move /dev /root/dev
exec run-init /root /sbin/init
END
chmod +x init
find . | cpio --quiet -o -H newc >/boot/initrd.img-small
rm -r /tmp/initrd
"""

# The engines want a default route. It leads to a dummy interface, which drops every packet.
SETTINGS = f"""
echo guest >/etc/hostname
printf '127.0.0.1 localhost\\n::1 localhost\\n{ADDRESS} guest\\n' >/etc/hosts
echo 'nameserver {ADDRESS}' >/etc/resolv.conf
mkdir -p /share /etc/systemd/system-generators
echo 'share /share 9p trans=virtio,msize=512000,cache=mmap 0 0' >/etc/fstab
printf '9pnet_virtio\\n9p\\n' >/etc/modules-load.d/share.conf
useradd --create-home --shell /bin/bash {USER}
echo '{USER} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/{USER}
echo UserStopDelaySec=infinity >>/etc/systemd/logind.conf
cat >/etc/systemd/system/dummy-network.service <<END
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip link add eth0 up type dummy
ExecStart=ip address add {ADDRESS}/24 dev eth0
ExecStart=ip route add default via 192.0.2.1
END
cat >/etc/systemd/system/qemu-guest-agent.service <<END
[Service]
ExecStart=sh -c 'exec qemu-ga --path /dev/vport*p1'
Restart=always
OOMPolicy=continue
TasksMax=infinity
END
rm -rf /etc/systemd/system/*.wants /etc/systemd/user/*.wants
systemctl --quiet --root=/ add-wants multi-user.target dummy-network.service qemu-guest-agent.service docker.socket
systemctl --quiet --root=/ mask getty.target ldconfig.service modprobe@.service \\
    systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket systemd-udev-trigger.service \\
    systemd-hwdb-update.service systemd-firstboot.service systemd-binfmt.service systemd-random-seed.service \\
    systemd-journal-catalog-update.service systemd-update-done.service \\
    dev-hugepages.mount sys-kernel-debug.mount sys-kernel-tracing.mount
for generator in $(ls /usr/lib/systemd/system-generators | grep -v fstab); do
    ln -s /dev/null "/etc/systemd/system-generators/$generator"
done
"""


def built() -> pathlib.Path:
    """The folder with `disk`, `vmlinuz` and `initrd.img`."""
    recipe = repr((RELEASE, PACKAGES, INITRD, SETTINGS))
    folder = CACHE / "virtual-machine" / hashlib.sha256(recipe.encode()).hexdigest()[:12]
    folder.parent.mkdir(parents=True, exist_ok=True)
    with (folder.parent / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            print(f"building a virtual machine in {folder}", file=sys.stderr)
            with tempfile.TemporaryDirectory(dir=folder.parent) as scratch:
                build(pathlib.Path(scratch)).rename(folder)
    return folder


def build(scratch: pathlib.Path) -> pathlib.Path:
    if os.geteuid() != 0 or os.uname().machine != "x86_64":
        sys.exit("building the virtual machine needs root on x86-64")
    root = scratch / "root"
    subprocess.run([
        "env", "INITRD=No", "unshare", "--mount", "--uts", "mmdebstrap", "--mode=root", "--variant=apt",
        f"--include={','.join(PACKAGES)}", "--dpkgopt=force-unsafe-io", '--aptopt=APT::Sandbox::User "root"',
        *(f"--dpkgopt=path-exclude=/usr/lib/modules/*/kernel/{unused}/*"
          for unused in ("sound", "drivers/gpu", "drivers/media", "drivers/net/wireless", "drivers/net/ethernet")),
        RELEASE, str(root), os.environ.get("TERN_DEBIAN_MIRROR", "http://deb.debian.org/debian"),
    ], stdout=sys.stderr, check=True)
    subprocess.run(["chroot", root, "sh", "-ec", SETTINGS + INITRD], check=True)
    result = scratch / "result"
    result.mkdir()
    shutil.copy(next((root / "boot").glob("vmlinuz-*")), result / "vmlinuz")
    shutil.copy(root / "boot/initrd.img-small", result / "initrd.img")
    subprocess.run(["mke2fs", "-q", "-t", "ext4", "-d", root, result / "disk", "16G"], stdout=sys.stderr, check=True)
    return result
