"""Stand-ins for the images that the conformance tests run, so that no registry is needed.

The test programs are compiled from the module of Kubernetes. Everything else comes from Debian.
"""

import hashlib
import os
import pathlib
import runpy
import shutil
import sys
import tempfile
import types

from suite import HERE, go, locked

TOOL = HERE.parents[1] / "tools/images"
tool = types.SimpleNamespace(**runpy.run_path(str(TOOL)))
SOURCES = "k8s.io/kubernetes/test/images"


def compile_into(root, path, package):
    go("build", "-ldflags", "-s -w", "-o", root / path, package)


def source_folder():
    return (
        pathlib.Path(go("list", "-m", "-f", "{{.Dir}}", "k8s.io/kubernetes").strip())
        / "test/images"
    )


def use_bash(root):
    """The shell of Debian's busybox prefers its own applets, and drops variables with names such as
    a-b."""
    tool.install(shutil.which("bash"), "bin/bash", root)
    (root / "bin/sh").unlink()
    (root / "bin/sh").symlink_to("bash")


def busybox(root):
    """Tests that run `sh` need bash (see use_bash), and one that runs /bin/sh expects the messages
    of busybox."""
    tool.fill(root, {"folders": ["usr/bin"]})
    tool.install(shutil.which("bash"), "usr/bin/sh", root)
    return {"Cmd": ["sh"]}


def fill_network_tools(root):
    """The tests pass options that the applets of busybox do not have."""
    tool.fill(
        root,
        {
            "packages": ["netcat-openbsd", "libbsd0"],
            "programs": {"usr/bin/nc": "**/nc.openbsd"},
            "folders": ["usr/bin", "uploads"],
            "files": {
                "etc/passwd": "root:x:0:0::/:/bin/sh\n"
                "user-defined-in-image:x:1000:1000::/:/bin/sh\n",
                "etc/group": "root:x:0:\nuser-defined-in-image:x:1000:\n"
                "group-defined-in-image:x:50000:user-defined-in-image\n",
            },
        },
    )
    for program in ("curl", "dig", "getent", "ip", "ss", "timeout", "wget"):
        if not shutil.which(program):
            raise OSError(f"{program} is not installed; run tools/setup --for long")
        tool.install(shutil.which(program), f"usr/bin/{program}", root)
    use_bash(root)


def dns_client(root):
    fill_network_tools(root)
    return {"Cmd": ["sh"]}


def agnhost(root):
    fill_network_tools(root)
    compile_into(root, "agnhost", f"{SOURCES}/agnhost")
    (root / "agnhost-2").symlink_to("agnhost")
    for file in source_folder().glob("agnhost/porter/localhost.*"):
        shutil.copy(file, root)
    return {"Entrypoint": ["/agnhost"], "Cmd": ["pause"]}


def web_page(name):
    def fill(root):
        tool.fill(
            root, {"files": {"etc/os-release": 'NAME="Stand-in for Alpine Linux"\n'}}
        )  # a test reads it
        for file in source_folder().glob(f"{name}/html/*"):
            shutil.copy(file, root)
        return {"Cmd": ["sh", "-c", "trap exit TERM; httpd -f & wait"]}

    return fill


def nonewprivs(root):
    compile_into(root, "nnp", f"{SOURCES}/nonewprivs")
    (root / "nnp").chmod(0o6755)
    return {"Cmd": ["/nnp"]}


def sample_apiserver(root):
    compile_into(root, "sample-apiserver", "k8s.io/sample-apiserver")
    return {"Entrypoint": ["/sample-apiserver"]}


def from_recipe(recipe):
    def fill(root):
        tool.fill(root, recipe)
        return recipe["config"]

    return fill


# The key is the last part of an image's name. Each function fills a folder and returns the image's
# configuration.
IMAGES = {
    "agnhost": agnhost,
    "busybox": busybox,
    "etcd": from_recipe(
        {
            "packages": ["etcd-server"],
            "folders": ["usr/local/bin"],
            "programs": {"usr/local/bin/etcd": "usr/bin/etcd"},
            "config": {},
        }
    ),
    "glibc-dns-testing": dns_client,
    "kitten": web_page("kitten"),
    "nautilus": web_page("nautilus"),
    "nginx": from_recipe(tool.RECIPES["nginx"]),
    "nonewprivs": nonewprivs,
    "nonroot": from_recipe({"config": {"User": "1234", "Cmd": ["sh"]}}),
    "pause": from_recipe(tool.RECIPES["pause"]),
    "sample-apiserver": sample_apiserver,
}


def build_images(suite):
    """Returns an image layout with every version that the suite asks for. It is rebuilt when a
    recipe changes."""
    recipes = hashlib.sha256(pathlib.Path(__file__).read_bytes() + TOOL.read_bytes()).hexdigest()[
        :12
    ]
    layout = tool.Layout(suite / f"images-{recipes}")
    os.umask(0o022)
    with locked(suite):
        wanted = set(map(tool.short_name, tool.output(suite / "e2e.test", "--list-images").split()))
        missing = wanted - set(layout.images())
        for image, fill in IMAGES.items():
            names = [
                name
                for name in missing
                if name.startswith((f"{image}:", f"e2e-test-images/{image}:"))
            ]
            if not names:
                continue
            print(f"building the image {image}", file=sys.stderr)
            with tempfile.TemporaryDirectory() as root:
                config = fill(pathlib.Path(root))
                for name in names:  # the label gives each version an ID of its own
                    layout.add(name, root, {**config, "Labels": {"name": name}})
    return layout


def publish(layout, folder):
    """Adds the images to the registry of a local cluster, which serves `folder`."""
    shutil.copytree(layout.folder / "blobs", folder / "blobs", dirs_exist_ok=True)
    tool.Layout(folder).list_images(layout.images())
