"""An image as one archive: an OCI layout, and the `manifest.json` that `docker load` looks for."""
import datetime
import gzip
import hashlib
import json
from typing import Any

from files import File, Release, tar

TYPE = "application/vnd.oci.image."


def archive(name: str, tag: str, layers: list[bytes], settings: dict[str, Any], release: Release) -> bytes:
    """The layers are gzipped tar archives, the lowest first."""
    files = {}

    def blob(kind: str, content: bytes) -> dict[str, Any]:
        descriptor = {"mediaType": TYPE + kind, "digest": digest(content), "size": len(content)}
        files[path(descriptor)] = File(content)
        return descriptor

    descriptors = [blob("layer.v1.tar+gzip", layer) for layer in layers]
    platform = {"os": "linux", "architecture": release.architecture}
    created = datetime.datetime.fromtimestamp(release.time, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    labels = {"org.opencontainers.image.title": name, "org.opencontainers.image.version": release.version}
    config = blob("config.v1+json", encoded({
        **platform,
        "created": created,
        "config": {**settings, "Labels": labels},
        "rootfs": {"type": "layers", "diff_ids": [digest(gzip.decompress(layer)) for layer in layers]},
        "history": [{"created": created, "created_by": "scripts/package"}] * len(layers),
    }))
    manifest = blob("manifest.v1+json", encoded(
        {"schemaVersion": 2, "mediaType": TYPE + "manifest.v1+json", "config": config, "layers": descriptors}))
    names = {"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": f"docker.io/library/{name}:{tag}"}
    files["index.json"] = File(encoded({
        "schemaVersion": 2, "mediaType": TYPE + "index.v1+json",
        "manifests": [{**manifest, "platform": platform, "annotations": names}]}))
    files["oci-layout"] = File(encoded({"imageLayoutVersion": "1.0.0"}))
    files["manifest.json"] = File(encoded([{
        "Config": path(config),
        "RepoTags": [f"{name}:{tag}", f"{name}:{release.version}"],
        "Layers": [path(descriptor) for descriptor in descriptors]}]))
    return tar(files, release.time)


def digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def path(descriptor: dict[str, Any]) -> str:
    return "blobs/" + descriptor["digest"].replace(":", "/")


def encoded(value: object) -> bytes:
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()
