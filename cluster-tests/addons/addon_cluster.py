"""The cluster that an add-on runs in. A file in cases/ defines two functions, which raise an error if they fail:

    install(cluster)        adds the images and applies the manifests
    check(cluster, word)    gives the add-on new work whose names contain `word`, and waits for the result
"""
import json
import os
import subprocess
import tempfile
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import ModuleType

from api import Api
from containers import ROOT, ContainerCluster

images = ModuleType("images")
SourceFileLoader("images", str(ROOT / "tools/images")).exec_module(images)


def conda_program(package, name):
    """Returns the path of a program from conda-forge. `package` is NAME=VERSION; it is fetched once."""
    prefix = ROOT / ".cache" / package.replace("=", "-")
    if not (prefix / "bin" / name).exists():
        images.output("micromamba", "create", "--quiet", "--yes", "--no-deps", "--always-copy", "--prefix", prefix,
                      "--channel", "conda-forge", package)
    return prefix / "bin" / name


class AddonCluster(ContainerCluster):
    def __enter__(self):
        super().__enter__()
        self.live = list(self.nodes)
        return self

    def add_image(self, name, recipe=None, programs=()):
        """Adds local.test/NAME:1 with busybox, a recipe of tools/images, and programs of this machine in /bin."""
        os.umask(0o022)
        with tempfile.TemporaryDirectory() as root:
            images.fill(Path(root), recipe or {})
            if programs:  # some need the dynamic loader although ldd calls them static
                images.install("/usr/bin/true", "bin/with-loader", Path(root))
            for program in programs:
                images.install(program, f"bin/{program.name}", Path(root))
            images.Layout(self.folder / "images").add(f"{name}:1", root, {})

    def kubectl(self, *words, **options):
        return super().kubectl(*words, node=self.live[0], **options)

    def apply(self, manifests):
        self.kubectl("apply", "-f", "-", input=manifests)

    def running_pods(self, namespace, selector):
        """Returns the pods that run on live nodes."""
        pods = json.loads(self.kubectl("get", "pods", "-n", namespace, "-l", selector, "-o", "json"))["items"]
        return [pod for pod in pods if pod["status"]["phase"] == "Running" and pod["spec"]["nodeName"] in self.live]

    def kill_leader(self):
        leader = self.three_voters()[-1]
        self.shoal("kill", "--node", leader)
        self.live.remove(leader)
        self.api = Api(self.nodes[self.live[0]]["api"], self.api.tls, timeout_s=30)

    def describe(self):
        """Returns the pods, the warnings and the end of each log, to explain a failure."""
        try:
            text = self.kubectl("get", "pods", "-A", "-o", "wide") + self.kubectl("get", "events", "-A", "--field-selector=type=Warning")
        except (AssertionError, subprocess.TimeoutExpired) as error:
            text = f"the API does not answer: {error}\n"
        for log in sorted(self.folder.glob("nodes/*/log/pods/*/*/*.log")):
            text += f"== {log.relative_to(self.folder)}\n{log.read_text(errors='replace')[-1200:]}"
        return text
