"""Writes image archives in the formats of Docker and OCI.

image = Image({"bin/sh": program}, {"text": "hello"}, command=["sh", "-c", "cat /text"])
write_archive(path, image.docker_files("app:1"), "gz")
"""

import gzip
import hashlib
import io
import json
import pathlib
import platform
import shutil
import tarfile

MEDIA = "application/vnd.oci.image."
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]


def digest_of(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


def tar_of(files):
    """`files` maps names to bytes or text, or to a PurePath for a symbolic link."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as tar:
        for name, value in files.items():
            entry = tarfile.TarInfo(name)
            entry.mode = 0o755
            if isinstance(value, pathlib.PurePath):
                entry.type, entry.linkname, value = tarfile.SYMTYPE, str(value), b""
            value = value.encode() if isinstance(value, str) else value
            entry.size = len(value)
            tar.addfile(entry, io.BytesIO(value))
    return content.getvalue()


def write_archive(path, files, compression=""):
    content = tar_of(files)
    pathlib.Path(path).write_bytes(gzip.compress(content, 1) if compression == "gz" else content)
    return path


def busybox_layer():
    links = {f"bin/{name}": pathlib.PurePath("busybox") for name in ("sh", "cat", "httpd", "sleep")}
    return {"bin/busybox": pathlib.Path(shutil.which("busybox")).read_bytes(), **links}


class Image:
    """Each layer is an argument of tar_of()."""

    def __init__(self, *layers, command=("cat", "/text"), architecture=ARCHITECTURE):
        self.layers = [tar_of(each) for each in layers]
        self.config = {
            "architecture": architecture,
            "os": "linux",
            "config": {"Cmd": command, "Env": ["PATH=/bin"]},
            "rootfs": {"type": "layers", "diff_ids": [digest_of(each) for each in self.layers]},
        }

    def docker_files(self, *names):
        """The format of `docker save` before version 25, which links to a layer that it has written
        already."""
        config = json.dumps(self.config).encode()
        files = {digest_of(config)[7:] + ".json": config}
        for number, layer in enumerate(self.layers):
            first = self.layers.index(layer)
            files[f"{number}/layer.tar"] = (
                layer if first == number else pathlib.PurePath(f"../{first}/layer.tar")
            )
        config_name, *layers = files
        return {
            **files,
            "manifest.json": json.dumps(
                [{"Config": config_name, "RepoTags": names or None, "Layers": layers}]
            ),
        }

    def add_blobs(self, files):
        """Returns the descriptor of the manifest."""
        layers = [
            add_blob(files, "layer.v1.tar+gzip", gzip.compress(each, 1, mtime=0))
            for each in self.layers
        ]
        manifest = {
            "schemaVersion": 2,
            "layers": layers,
            "config": add_blob(files, "config.v1+json", self.config),
        }
        return {
            **add_blob(files, "manifest.v1+json", manifest),
            "platform": {"os": "linux", "architecture": self.config["architecture"]},
        }

    def oci_files(self, name, *other_platforms):
        files = {"oci-layout": '{"imageLayoutVersion": "1.0.0"}'}
        root = self.add_blobs(files)
        if other_platforms:
            manifests = [each.add_blobs(files) for each in other_platforms] + [root]
            root = add_blob(files, "index.v1+json", {"schemaVersion": 2, "manifests": manifests})
        root = {**root, "annotations": {"org.opencontainers.image.ref.name": name}}
        return {**files, "index.json": json.dumps({"schemaVersion": 2, "manifests": [root]})}


def add_blob(files, media, content):
    content = content if isinstance(content, bytes) else json.dumps(content).encode()
    files["blobs/" + digest_of(content).replace(":", "/")] = content
    return {"mediaType": MEDIA + media, "digest": digest_of(content), "size": len(content)}
