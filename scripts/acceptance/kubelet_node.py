"""A standalone kubelet and containerd in the virtual machine, with kubeadm's certificates and the store's image."""
import concurrent.futures
import hashlib
import io
import json
import multiprocessing
import pathlib
import shutil
import tarfile
import tempfile
from typing import Any

import kubeadm
from virtual_machine import Machine

CTR = "ctr --namespace k8s.io"
PAUSE_IMAGE = "localhost/pause:1"
CONTAINERD_SETTINGS = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{PAUSE_IMAGE}"
"""
# Probes and restarts have their defaults. Without an API server, nobody can be authenticated.
KUBELET_SETTINGS = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "staticPodPath": "/etc/kubernetes/manifests", "enableServer": False,
    "authentication": {"webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
    "makeIPTablesUtilChains": False, "logging": {"format": "json", "verbosity": 2},
}


def run_kubeadm(program: pathlib.Path, scratch: pathlib.Path, out: pathlib.Path) -> None:
    kubeadm.isolate(scratch)
    kubeadm.initialise(program, scratch)
    shutil.copytree(kubeadm.CONFIGURATION, out, dirs_exist_ok=True)


def generate_pod(programs: pathlib.Path, share: pathlib.Path) -> dict[str, Any]:
    """Writes kubeadm's files into the shared folder, and returns its etcd pod."""
    with (tempfile.TemporaryDirectory() as scratch,
          concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as child):
        child.submit(run_kubeadm, programs / "kubeadm", pathlib.Path(scratch), share / "kubernetes").result()
    return json.loads(kubeadm.run(programs / "kubectl", "patch", "--local", "--type=merge", "--patch={}",
                                  "--output=json", "--filename", share / "kubernetes/manifests/etcd.yaml"))


def tar(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            header = tarfile.TarInfo(name)
            header.size = len(content)
            header.mode = 0o755
            archive.addfile(header, io.BytesIO(content))
    return buffer.getvalue()


def pause_image(catatonit: bytes) -> bytes:
    layer = tar({"pause": catatonit})
    config = {"os": "linux", "architecture": "amd64", "config": {"Entrypoint": ["/pause", "-P"]},
              "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}}
    manifest = [{"Config": "config.json", "RepoTags": [PAUSE_IMAGE], "Layers": ["layer.tar"]}]
    return tar({"layer.tar": layer, "config.json": json.dumps(config).encode(),
                "manifest.json": json.dumps(manifest).encode()})


def install(machine: Machine, programs: pathlib.Path, image: pathlib.Path) -> dict[str, Any]:
    """Returns kubeadm's etcd pod, whose image name now stands for the given image."""
    pod = generate_pod(programs, machine.share)
    machine.run("cp /usr/bin/catatonit /share")
    (machine.share / "pause.tar").write_bytes(pause_image((machine.share / "catatonit").read_bytes()))
    (machine.share / "containerd.toml").write_text(CONTAINERD_SETTINGS)
    (machine.share / "kubelet.json").write_text(json.dumps(KUBELET_SETTINGS))
    shutil.copy(image, machine.share / "store.tar")
    shutil.copy(programs / "kubelet", machine.share)
    machine.run(f"""set -e
        mkdir -p /etc/kubernetes/manifests
        cp -r /share/kubernetes/pki /share/kubelet.json /etc/kubernetes
        cp /share/kubelet /usr/local/bin
        cp /share/containerd.toml /etc/containerd/config.toml
        systemctl restart containerd
        {CTR} images import /share/pause.tar
        {CTR} images import /share/store.tar
        {CTR} images tag "$({CTR} images list --quiet | grep /tern:)" {pod["spec"]["containers"][0]["image"]}
    """)
    return pod


def start(machine: Machine) -> None:
    """containerd's events and the kubelet's log go to the shared folder."""
    for name in ("events.log", "kubelet.log"):
        (machine.share / name).write_text("")
    machine.run(f"""set -e
        systemd-run --unit events -p StandardOutput=append:/share/events.log {CTR} events
        systemd-run --unit kubelet -p StandardOutput=append:/share/kubelet.log \\
            kubelet --config /etc/kubernetes/kubelet.json --hostname-override {kubeadm.NODE} --housekeeping-interval 1m
    """)
