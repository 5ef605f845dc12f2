"""Controllers that run in their own processes, against a LocalCluster."""

import json
import os
import pathlib
import signal
import subprocess

from harness.api import credentials_of
from harness.local_cluster import output_of
from harness.waiting import PATIENCE_S, until

CONTROLLERS = "/apis/shoal.dev/v1alpha1/controllers"
COLLECTIONS = {
    "CustomResourceDefinition": "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
    "Namespace": "/api/v1/namespaces",
    "ServiceAccount": "/api/v1/namespaces/{namespace}/serviceaccounts",
    "ClusterRole": "/apis/rbac.authorization.k8s.io/v1/clusterroles",
    "ClusterRoleBinding": "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
    "Role": "/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/roles",
    "RoleBinding": "/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/rolebindings",
    "Controller": CONTROLLERS,
}


def run(*command, **options):
    """Runs a command that must succeed, and returns its output."""
    return output_of(
        subprocess.run(
            list(map(str, command)),
            capture_output=True,
            text=True,
            check=False,
            timeout=4 * PATIENCE_S,
            **options,
        )
    )


def new_website(shoal, folder, language):
    """Creates the controller website in an empty folder, builds it, and returns its program. C++
    needs the target shoal_sdk, which is built next to the folder of `shoal`, or else the package
    shoal-dev."""
    run(shoal, "controller", "new", "website", "--lang", language, cwd=folder)
    if language == "python":
        return pathlib.Path(folder, "website/website.py")
    prefix = pathlib.Path(shoal).resolve().parents[1]
    sdk = prefix if prefix.name == "usr" else prefix / "sdk"
    run(
        "cmake",
        "-B",
        "build",
        "-DCMAKE_BUILD_TYPE=Release",
        f"-DCMAKE_PREFIX_PATH={sdk}",
        cwd=folder,
    )
    run("cmake", "--build", "build", cwd=folder)
    return pathlib.Path(folder, "build/website/website")


class Background:
    """A process whose output goes to a file."""

    def __init__(self, command, log, **options):
        self.log = pathlib.Path(log)
        with self.log.open("w") as file:
            self.process = subprocess.Popen(
                list(map(str, command)), stdout=file, stderr=file, **options
            )

    def output(self):
        return self.log.read_text(errors="replace")

    def wait_for(self, text, count=1):
        until(
            f"{count} times '{text}' in the output",
            self.output,
            lambda output: output.count(text) >= count,
        )

    def end(self, number=signal.SIGKILL):
        """Sends a signal, and returns the exit code."""
        self.process.send_signal(number)
        return self.process.wait(PATIENCE_S)


class Registered:
    """Creates the objects of `shoal controller manifests` except the Deployment, and starts
    replicas by hand."""

    def __init__(self, cluster, program, folder, *flags, environment=None):
        self.cluster, self.program, self.folder = cluster, program, pathlib.Path(folder)
        self.environment = {**os.environ, **(environment or {})}
        listed = run(
            cluster.program,
            "controller",
            "manifests",
            program,
            "--image",
            "none",
            "-o",
            "json",
            *flags,
            env=self.environment,
        )
        objects = [each for each in json.loads(listed)["items"] if each["kind"] != "Deployment"]
        for each in objects:
            cluster.api.call("POST", COLLECTIONS[each["kind"]].format(**each["metadata"]), each)
        self.name = objects[-1]["metadata"]["name"]
        account = "/api/v1/namespaces/{namespace}/serviceaccounts/{name}".format(
            **objects[-1]["spec"]["serviceAccount"]
        )
        self.token = cluster.api.call("POST", account + "/token", {"spec": {}})["status"]["token"]
        (self.folder / "token").write_text(self.token)
        (self.folder / "ca.crt").write_bytes(credentials_of(cluster.kubeconfig)[0])
        self.replicas = []

    def start(self, *nodes):
        """Starts a replica that connects only to these nodes."""
        variables = {
            "SHOAL_SERVERS": ",".join(self.cluster.nodes[node]["api"] for node in nodes),
            "SHOAL_TOKEN_FILE": str(self.folder / "token"),
            "SHOAL_CA_FILE": str(self.folder / "ca.crt"),
            "SHOAL_DISCOVER_SERVERS": "false",
        }
        self.replicas.append(
            Background(
                [self.program],
                self.folder / f"replica-{len(self.replicas)}.log",
                env={**self.environment, **variables},
            )
        )
        return self.replicas[-1]

    def status(self):
        return self.cluster.api.get(f"{CONTROLLERS}/{self.name}")["status"]

    def close(self):
        for replica in self.replicas:
            replica.end()
