"""The reference: kube-apiserver and etcd, with the settings of the recorded server.

Both are built from the Go modules of the conformance suite, once for each content of its go.mod.
"""

import os
import subprocess
import sys

from harness.programs import ROOT
from harness.shoald_node import free_port
from harness.waiting import until

sys.path.append(str(ROOT / "cluster-tests"))
from conformance import suite
from recording.client import Client
from recording.node import REQUEST_TIMEOUT_S, write_credentials
from recording.scenario import Request

PACKAGES = {
    "kube-apiserver": "k8s.io/kubernetes/cmd/kube-apiserver",
    "etcd": "go.etcd.io/etcd/server/v3",
}
GARBAGE_PERCENT = "400"  # Go's default of 100 saves memory, but costs CPU time


def build(optimized=False, commands=()):
    """Returns the folder with both programs, and with further `commands` of Kubernetes.

    Only benchmarks need the slower build with optimization."""
    packages = PACKAGES | {name: f"k8s.io/kubernetes/cmd/{name}" for name in commands}
    folder = suite.cache_folder() / ("optimized" if optimized else "")
    folder.mkdir(exist_ok=True)
    if all((folder / name).exists() for name in packages):
        return folder  # without the lock, which a build of the suite holds for many minutes
    with suite.locked(folder):
        for name, package in packages.items():
            if (folder / name).exists():
                continue
            print(
                f"building {name} into {folder}; this takes several minutes, once", file=sys.stderr
            )
            suite.go(
                "build",
                *([] if optimized else [suite.UNOPTIMIZED]),
                "-o",
                folder / f"{name}.part",
                "-ldflags",
                suite.linker_flags(suite.kubernetes_version()),
                package,
            )
            (folder / f"{name}.part").rename(folder / name)
    return folder


def spawn(command, log, cleanup, fast):
    with log.open("w") as output:
        process = subprocess.Popen(
            command,
            stdout=output,
            stderr=subprocess.STDOUT,
            env=dict(os.environ, GOGC=GARBAGE_PERCENT) if fast else None,
        )
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    return process


def is_ready(server, client, log):
    if server.poll() is not None:
        sys.exit(
            f"kube-apiserver ended with code {server.returncode}. End of its log:\n"
            f"{log.read_text()[-2000:]}"
        )
    try:
        return client.ask(Request("GET", "/readyz", {}, None, "admin")).status == 200
    except OSError:
        client.close()
        return False


def server_flags(etcd, port, certificates, tokens, key):
    return [
        f"--etcd-servers={etcd}",
        f"--cert-dir={certificates}",
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        f"--secure-port={port}",
        "--authorization-mode=RBAC",
        "--allow-privileged=true",
        f"--token-auth-file={tokens}",
        "--service-cluster-ip-range=10.96.0.0/16",
        "--endpoint-reconciler-type=none",
        "--service-account-issuer=https://kubernetes.default.svc",
        f"--service-account-key-file={key}",
        f"--service-account-signing-key-file={key}",
    ]


def start(programs, folder, cleanup, fast=True):
    """Starts both in `folder`, and returns their processes and a client. The ExitStack `cleanup`
    ends them.

    With `fast`, etcd does not sync, and both collect less garbage than they do by default."""
    tokens, key = write_credentials(folder)
    etcd, port = f"http://127.0.0.1:{free_port()}", free_port()
    store = spawn(
        [
            programs / "etcd",
            "--data-dir",
            folder / "etcd",
            f"--unsafe-no-fsync={fast}",
            "--listen-client-urls",
            etcd,
            "--advertise-client-urls",
            etcd,
            "--listen-peer-urls",
            f"http://127.0.0.1:{free_port()}",
        ],
        folder / "etcd.log",
        cleanup,
        fast,
    )
    server = spawn(
        [
            programs / "kube-apiserver",
            *server_flags(etcd, port, folder, tokens, key),
            "--etcd-compaction-interval=0",
        ],  # a compaction would end the watch of a history
        folder / "log",
        cleanup,
        fast,
    )
    client = Client(f"https://127.0.0.1:{port}", REQUEST_TIMEOUT_S)
    cleanup.callback(client.close)
    until("kube-apiserver is ready", lambda: is_ready(server, client, folder / "log"), every_s=0.1)
    return [store, server], client
