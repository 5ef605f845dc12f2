"""Starts `shoal ui` for a test, and creates users with few permissions."""

import http.client
import json
import pathlib
import re
import signal
import subprocess
import tempfile

from harness.waiting import PATIENCE_S, killed_if_late

RBAC = "/apis/rbac.authorization.k8s.io/v1"


class UiServer:
    """Runs within a `with`. `folder` is a temporary folder, which is also its --out."""

    def __init__(self, cluster, kubeconfig=None, browser=None):
        self._folder = tempfile.TemporaryDirectory(prefix="shoal-ui-")
        self.folder = pathlib.Path(self._folder.name)
        self._command = [
            cluster.program,
            "ui",
            "-o",
            "json",
            "--kubeconfig",
            kubeconfig or cluster.kubeconfig,
            "--out",
            self.folder,
            *([] if browser else ["--no-open"]),
        ]
        self._environment = dict(cluster.environment, BROWSER=str(browser))

    def __enter__(self):
        self.process = subprocess.Popen(
            self._command, env=self._environment, stdout=subprocess.PIPE, text=True
        )
        with killed_if_late(self.process):
            self.link = json.loads(self.process.stdout.readline())["url"]
        self.origin, port, self.token = re.fullmatch(
            r"(http://127\.0\.0\.1:(\d+))/#token=(\w+)", self.link
        ).groups()
        self.port = int(port)
        return self

    def __exit__(self, *_):
        try:
            self.interrupt()
        finally:
            self.process.kill()
            self.process.stdout.close()
            self._folder.cleanup()

    def interrupt(self):
        """Presses Ctrl-C, and returns the exit code."""
        self.process.send_signal(signal.SIGINT)
        return self.process.wait(PATIENCE_S)

    def ask(self, method, target, **headers):
        """Sends the token unless `authorization` is given. Returns the status and the body."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)
        try:
            connection.request(
                method, target, headers={"authorization": f"Bearer {self.token}", **headers}
            )
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()


def kubeconfig_of_viewer(cluster):
    """Returns the path of a kubeconfig whose user may only list peers and read the ConfigMaps of
    "default"."""

    def post(path, **body):
        return cluster.api.call("POST", path, {"metadata": {"name": "viewer"}, **body})

    def bind(path, kind):
        post(
            path,
            subjects=[{"kind": "ServiceAccount", "name": "viewer", "namespace": "default"}],
            roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": kind, "name": "viewer"},
        )

    post("/api/v1/namespaces/default/serviceaccounts")
    post(
        f"{RBAC}/clusterroles",
        rules=[{"apiGroups": ["shoal.dev"], "resources": ["peers"], "verbs": ["list"]}],
    )
    bind(f"{RBAC}/clusterrolebindings", "ClusterRole")
    post(
        f"{RBAC}/namespaces/default/roles",
        rules=[{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "list"]}],
    )
    bind(f"{RBAC}/namespaces/default/rolebindings", "Role")
    token = post("/api/v1/namespaces/default/serviceaccounts/viewer/token", spec={})["status"][
        "token"
    ]
    text = pathlib.Path(cluster.kubeconfig).read_text()
    text = re.sub(
        r"client-certificate-data: \S+",
        f"token: {token}",
        re.sub(r".*client-key-data: .*\n", "", text),
    )
    path = cluster.folder / "viewer"
    path.write_text(text)
    return path
