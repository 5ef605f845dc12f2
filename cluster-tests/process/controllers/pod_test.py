"""Runs the controller of `shoal controller new` in the pods of `shoal controller manifests`. Needs root.

    python3 pod_test.py PATH_OF_SHOAL
"""
import pathlib
import re
import shutil
import sys
import tempfile

from harness.containers import DEFAULT, ContainerCluster
from harness.controllers import CONTROLLERS, new_website, run
from harness.programs import ROOT
from harness.waiting import until

WEBSITES = "/apis/example.com/v1/namespaces/default/websites"


def add_image(cluster, program, root):
    """The image contains only the program and its libraries."""
    for path in re.findall(r"(/\S+) \(0x", run("ldd", program)):
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, root / path[1:])
    shutil.copy(program, root / "website")
    run(ROOT / "tools/images", "--folder", cluster.folder / "images", "add", "website:1", root, "--command", "/website")


def check(cluster, folder):
    def expect_page(text):
        until(f"the page is {text}", lambda: cluster.api.get(DEFAULT + "/configmaps/blog")["data"]["index.html"] == text)

    add_image(cluster, new_website(cluster.program, folder, "cpp"), folder / "image")
    cluster.kubectl("create", "namespace", "website-system")
    cluster.kubectl("label", "namespace", "website-system", "pod-security.kubernetes.io/enforce=restricted")
    manifests = run(cluster.program, "controller", "manifests", "--image", "local.test/website:1", cwd=folder)
    cluster.kubectl("apply", "-f", "-", input=manifests)
    status = until("an active process and a standby", lambda: cluster.api.get(CONTROLLERS + "/website")["status"],
                   lambda status: status["active"] and status["standbys"], every_s=0.2)
    cluster.api.call("POST", WEBSITES, {"apiVersion": "example.com/v1", "kind": "Website", "metadata": {"name": "blog"},
                                        "spec": {"html": "first", "replicas": 0}})
    expect_page("first")
    pods = cluster.kubectl("get", "pods", "-n", "website-system", "-o", "jsonpath={.items[*].metadata.name}").split()
    active, = [name for name in pods if status["active"]["replica"].startswith(name)]
    cluster.kubectl("delete", "pod", "-n", "website-system", active)
    cluster.api.call("PATCH", WEBSITES + "/blog", {"spec": {"html": "second"}}, "application/merge-patch+json")
    expect_page("second")


if __name__ == "__main__":
    with ContainerCluster(sys.argv[1], "controller") as started, tempfile.TemporaryDirectory() as empty:
        check(started, pathlib.Path(empty))
