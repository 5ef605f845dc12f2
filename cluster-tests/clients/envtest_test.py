"""Starts the programs of tools/envtest in the way in which envtest of controller-runtime starts
them.

The expectations are those of envtest: how it calls the programs, which flags it looks for, what it
waits for, and how it stops them.
"""

import json
import os
import pathlib
import re
import signal
import ssl
import subprocess
import tempfile
import time
import unittest
import unittest.mock
import urllib.error
import urllib.request

from harness.programs import ROOT
from harness.shoald_node import free_port
from harness.waiting import until

START_TIMEOUT_S = 60
STOP_TIMEOUT_S = 30
# The time in which a deleted namespace stays in the phase Terminating, and a limit for its end.
TERMINATING_S = 2
DELETED_TIMEOUT_S = 60


def make_certificate(folder, name, subject, *more):
    """Writes NAME.crt and NAME.key; self-signed unless `more` names an authority."""
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-days",
            "2",
            "-subj",
            subject,
            "-keyout",
            f"{folder}/{name}.key",
            "-out",
            f"{folder}/{name}.crt",
            *more,
        ],
        check=True,
        capture_output=True,
    )


class Environment(unittest.TestCase):
    def setUp(self):
        self.programs = subprocess.run(
            [ROOT / "tools/envtest"], check=True, text=True, stdout=subprocess.PIPE
        ).stdout.strip()
        folder = tempfile.TemporaryDirectory(prefix="shoal-envtest-")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.data = self.folder / "etcd"
        self.data.mkdir()
        make_certificate(
            self.folder,
            "apiserver",
            "/O=envtest/CN=localhost",
            "-addext",
            "subjectAltName=IP:127.0.0.1",
        )
        make_certificate(self.folder, "client-ca", "/O=envtest/CN=envtest-environment")
        make_certificate(
            self.folder,
            "admin",
            "/O=system:masters/CN=admin",
            "-CA",
            f"{self.folder}/client-ca.crt",
            "-CAkey",
            f"{self.folder}/client-ca.key",
            "-addext",
            "extendedKeyUsage=clientAuth",
            "-addext",
            "basicConstraints=critical,CA:FALSE",
        )
        self.etcd_url = f"http://127.0.0.1:{free_port()}"
        self.port = free_port()
        self.url = f"https://127.0.0.1:{self.port}"

    def start(self, program, *flags):
        log = open(self.folder / f"{program}.log", "a+", encoding="utf-8")
        self.addCleanup(log.close)
        process = subprocess.Popen(
            [f"{self.programs}/{program}", *flags], stdout=log, stderr=log, start_new_session=True
        )
        self.addCleanup(self.stop, process)
        return process

    def start_etcd(self):
        etcd = self.start(
            "etcd",
            f"--advertise-client-urls={self.etcd_url}",
            f"--data-dir={self.data}",
            f"--listen-client-urls={self.etcd_url}",
            f"--listen-peer-urls=http://127.0.0.1:{free_port()}",
            "--unsafe-no-fsync=true",
        )
        self.wait_for(etcd, lambda: self.status(self.etcd_url + "/health") == 200)
        return etcd

    def start_api_server(self, *more):
        server = self.start(
            "kube-apiserver",
            "--allow-privileged=true",
            "--authorization-mode=RBAC",
            "--bind-address=127.0.0.1",
            f"--cert-dir={self.folder}",
            f"--client-ca-file={self.folder}/client-ca.crt",
            "--disable-admission-plugins=ServiceAccount",
            f"--etcd-servers={self.etcd_url}",
            f"--secure-port={self.port}",
            f"--service-account-issuer={self.url}/",
            f"--service-account-key-file={self.folder}/apiserver.crt",
            f"--service-account-signing-key-file={self.folder}/apiserver.key",
            "--service-cluster-ip-range=10.0.0.0/24",
            *more,
        )
        self.wait_for(server, lambda: self.status(self.url + "/healthz") == 200)
        self.wait_for(server, lambda: self.ask("GET", "/api/v1/namespaces/default")[0] == 200)
        return server

    def wait_for(self, process, condition):
        """Waits until the condition holds. Fails at once if the process exits."""

        def holds():
            if process.poll() is not None:
                log = "".join(file.read_text() for file in self.folder.glob("*.log"))
                self.fail(f"{process.args[0]} ended with code {process.returncode}:\n{log}")
            return condition()

        until(process.args[0], holds, timeout_s=START_TIMEOUT_S, every_s=0.005)

    def stop(self, process):
        """Returns how long the process took to end."""
        began = time.monotonic()
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGTERM)
            process.wait(STOP_TIMEOUT_S)
        return time.monotonic() - began

    def status(self, url):
        """Returns the HTTP status of a URL. Like envtest's health check, it sends no credentials
        and accepts any certificate."""
        try:
            return urllib.request.urlopen(
                url, timeout=1, context=ssl._create_unverified_context()
            ).status
        except urllib.error.HTTPError as error:
            return error.code
        except OSError:
            return 0

    def ask(self, method, path, body=None):
        """Sends a request as the administrator. Returns the status and the object."""
        context = ssl.create_default_context(cafile=self.folder / "apiserver.crt")
        context.load_cert_chain(self.folder / "admin.crt", self.folder / "admin.key")
        request = urllib.request.Request(
            self.url + path,
            method=method,
            data=body and json.dumps(body).encode(),
            headers={"Content-Type": "application/json"},
        )
        try:
            answer = urllib.request.urlopen(request, timeout=10, context=context)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            return answer.status, json.load(answer)

    def create(self, kind, name, path, **fields):
        status, answer = self.ask(
            "POST", path, {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}
        )
        self.assertEqual(status, 201, answer)

    def create_service(self, name):
        """Returns its cluster IP."""
        services = "/api/v1/namespaces/default/services"
        self.create("Service", name, services, spec={"ports": [{"port": 80}]})
        return self.ask("GET", f"{services}/{name}")[1]["spec"]["clusterIP"]

    def test_the_help_texts_contain_the_flags_that_envtest_looks_for(self):
        for program, flag, is_there in (
            ("etcd", "unsafe-no-fsync", True),
            ("kube-apiserver", "insecure-port", False),
        ):
            shown = subprocess.run(
                [f"{self.programs}/{program}", "--help"], check=True, capture_output=True, text=True
            )
            found = re.search(rf"(?m)^\s*--{flag}\b", shown.stdout + shown.stderr)
            self.assertEqual(bool(found), is_there, f"{program} --{flag}")

    def test_an_unknown_flag_is_refused(self):
        ended = subprocess.run(
            [f"{self.programs}/kube-apiserver", "--no-such-flag=1"],
            check=False,
            capture_output=True,
            text=True,
            timeout=STOP_TIMEOUT_S,
        )
        self.assertEqual(ended.returncode, 1)
        self.assertIn("unknown flag --no-such-flag", ended.stderr)

    def test_an_environment_starts_deletes_namespaces_and_stops(self):
        began = time.monotonic()
        etcd = self.start_etcd()
        server = self.start_api_server()
        print(f"ready after {(time.monotonic() - began) * 1000:.0f} ms")

        self.assertIn("10.0.0.", self.create_service("web"))  # the range of the command line
        self.create("Namespace", "shop", "/api/v1/namespaces")
        container = {"name": "web", "image": "web"}
        self.create(
            "Pod",
            "web",
            "/api/v1/namespaces/shop/pods",
            spec={"nodeName": "none", "containers": [container]},
        )
        self.ask("DELETE", "/api/v1/namespaces/shop")
        deleted = time.monotonic()
        _, namespace = self.ask("GET", "/api/v1/namespaces/shop")
        self.assertEqual(namespace["status"]["phase"], "Terminating")
        until(
            "the namespace is gone",
            lambda: self.ask("GET", "/api/v1/namespaces/shop")[0] == 404,
            timeout_s=DELETED_TIMEOUT_S,
        )
        self.assertGreater(time.monotonic() - deleted, TERMINATING_S)

        print(f"stopped after {self.stop(server) * 1000:.0f} ms")
        self.stop(etcd)

    @unittest.mock.patch.dict(os.environ, SHOAL_TEST_NODES="2")
    def test_with_nodes_a_deployment_rolls_out_and_its_pods_are_collected(self):
        self.start_etcd()
        self.start_api_server()
        deployments, labels = "/apis/apps/v1/namespaces/default/deployments", {"app": "web"}
        # Each pod needs a node of its own, and more CPUs than this machine has.
        container = {"name": "web", "image": "web", "resources": {"requests": {"cpu": "200"}}}
        self.create(
            "Deployment",
            "web",
            deployments,
            apiVersion="apps/v1",
            spec={
                "replicas": 2,
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
            },
        )
        until(
            "two ready pods",
            lambda: self.ask("GET", f"{deployments}/web")[1]["status"].get("readyReplicas") == 2,
        )
        self.assertEqual(len(self.ask("GET", "/api/v1/nodes")[1]["items"]), 2)
        self.ask("DELETE", f"{deployments}/web")
        until("no pods", lambda: not self.ask("GET", "/api/v1/pods")[1]["items"])
        self.assertEqual({path.name for path in self.folder.glob("*etcd*")}, {"etcd", "etcd.log"})

    def test_objects_survive_a_restart_of_the_api_server(self):
        self.start_etcd()
        server = self.start_api_server()
        self.create("Namespace", "shop", "/api/v1/namespaces")
        self.stop(server)
        self.start_api_server()
        self.assertEqual(self.ask("GET", "/api/v1/namespaces/shop")[0], 200)


if __name__ == "__main__":
    unittest.main()
