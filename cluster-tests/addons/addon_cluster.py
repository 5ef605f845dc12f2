"""The cluster that an add-on runs in. A file in cases/ defines two functions, which raise an error
if they fail:

    install(cluster)        adds the images and applies the manifests
    check(cluster, word)    gives the add-on new work whose names contain `word`, and waits for the
                            result

It may also define before_kill(cluster), which runs between the first check and the death of the
leader's node.
"""

import json
import os
import subprocess
import tempfile
import time
from importlib.machinery import SourceFileLoader
from pathlib import Path
from types import ModuleType
from urllib.parse import urlencode

from harness.api import Api
from harness.containers import ContainerCluster, is_ready
from harness.programs import ROOT
from harness.waiting import until

SLOW_S = 600  # for programs that are compiled without optimization, on a busy machine

images = ModuleType("images")
SourceFileLoader("images", str(ROOT / "tools/images")).exec_module(images)


def conda_program(package, name):
    """Returns the path of a program from conda-forge. `package` is NAME=VERSION; it is fetched
    once."""
    prefix = ROOT / ".cache" / package.replace("=", "-")
    if not (prefix / "bin" / name).exists():
        images.output(
            "micromamba",
            "create",
            "--quiet",
            "--yes",
            "--no-deps",
            "--always-copy",
            "--prefix",
            prefix,
            "--channel",
            "conda-forge",
            package,
        )
    return prefix / "bin" / name


class AddonCluster(ContainerCluster):
    def __enter__(self):
        super().__enter__()
        self.live = list(self.nodes)
        return self

    def add_image(self, name, recipe=None, programs=(), tag="1", **config):
        """Adds an image with busybox, a recipe of tools/images, and programs of this machine in
        /bin.

        Nodes pull it as NAME:TAG from any registry, such as local.test. `config` has the fields of
        an OCI image configuration.
        """
        os.umask(0o022)
        with tempfile.TemporaryDirectory() as root:
            images.fill(Path(root), recipe or {})
            if programs:  # some need the dynamic loader although ldd calls them static
                images.install("/usr/bin/true", "bin/with-loader", Path(root))
            for program in programs:
                images.install(program, f"bin/{program.name}", Path(root))
            images.Layout(self.folder / "images").add(f"{name}:{tag}", root, config)

    def kubectl(self, *words, **options):
        return super().kubectl(*words, node=self.live[0], **options)

    def apply(self, manifests):
        self.kubectl("apply", "-f", "-", input=manifests)

    def apply_on(self, node, manifests, namespace, selector):
        """Applies manifests so that their first pod with these labels gets a given node. Nothing
        ties it to that node."""
        others = [each for each in self.live if each != node]
        self.kubectl("cordon", *others)
        self.kubectl("apply", "--server-side", "-f", "-", input=manifests)
        until(
            f"a pod with {selector} on {node}",
            lambda: self.pods(namespace, selector),
            lambda pods: pods[0]["spec"]["nodeName"] == node,
            SLOW_S,
        )
        self.kubectl("uncordon", *others)

    def kustomize(self, *folders, **fields):
        """Returns the manifests of these kustomizations. `fields` are those of a kustomization that
        includes them."""
        with tempfile.TemporaryDirectory() as top:
            Path(top, "kustomization.yaml").write_text(
                json.dumps(
                    {"resources": [os.path.relpath(each, top) for each in folders], **fields}
                )
            )
            return self.kubectl("kustomize", top)

    def pods(self, namespace, selector):
        return self.api.get(
            f"/api/v1/namespaces/{namespace}/pods?{urlencode({'labelSelector': selector})}"
        )["items"]

    def running_pods(self, namespace, selector):
        """Returns the pods that run on live nodes."""
        return [
            pod
            for pod in self.pods(namespace, selector)
            if pod["status"]["phase"] == "Running" and pod["spec"]["nodeName"] in self.live
        ]

    def ready_pod(self, namespace, selector):
        """Waits for a ready pod on a live node, and returns it."""
        return until(
            f"a ready pod with {selector}",
            lambda: list(filter(is_ready, self.running_pods(namespace, selector))),
            timeout_s=SLOW_S,
        )[0]

    def cut(self, node, seconds):
        """Takes the port of a node off the switch for some time."""
        port = [
            "ip",
            "-n",
            f"shoal-{self.name}-switch",
            "link",
            "set",
            "p" + node.removeprefix("n"),
        ]
        self.run(*port, "nomaster")
        time.sleep(seconds)
        self.run(*port, "master", "br0")

    def kill_leader(self):
        leader = self.three_voters()[-1]
        self.shoal("kill", "--node", leader)
        self.live.remove(leader)
        self.api = Api(self.nodes[self.live[0]]["api"], self.api.tls, timeout_s=30)

    def describe(self):
        """Returns the pods, the warnings and the end of each log, to explain a failure."""
        try:
            text = self.kubectl("get", "pods", "-A", "-o", "wide") + self.kubectl(
                "get", "events", "-A", "--field-selector=type=Warning"
            )
        except (AssertionError, subprocess.TimeoutExpired) as error:
            text = f"the API does not answer: {error}\n"
        for log in sorted(self.folder.glob("nodes/*/log/pods/*/*/*.log")):
            text += f"== {log.relative_to(self.folder)}\n{log.read_text(errors='replace')[-1200:]}"
        return text
