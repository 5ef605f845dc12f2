"""The reference: kube-apiserver and etcd, with the settings of the recorded server.

Both are built from the Go modules of the conformance suite, once for each content of its go.mod.
"""
import os
import subprocess
import sys

from harness.programs import ROOT

sys.path.append(str(ROOT / "cluster-tests"))
from conformance import suite
from recording.client import TOKEN_FILE
from recording.node import free_port, wait_until_ready

PACKAGES = {"kube-apiserver": "k8s.io/kubernetes/cmd/kube-apiserver",
            "etcd": "go.etcd.io/etcd/server/v3"}
GARBAGE_PERCENT = "400"  # Go's default of 100 saves memory, but costs CPU time


def build():
    """Returns the folder with both programs."""
    folder = suite.cache_folder()
    with suite.locked(folder):
        for name, package in PACKAGES.items():
            if (folder / name).exists():
                continue
            print(f"building {name} into {folder}; this takes several minutes, once",
                  file=sys.stderr)
            suite.go("build", suite.UNOPTIMIZED, "-o", folder / f"{name}.part",
                     "-ldflags", suite.linker_flags(suite.kubernetes_version()), package)
            (folder / f"{name}.part").rename(folder / name)
    return folder


def spawn(command, log, cleanup):
    with log.open("w") as output:
        process = subprocess.Popen(command, stdout=output, stderr=subprocess.STDOUT,
                                   env=dict(os.environ, GOGC=GARBAGE_PERCENT))
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    return process


def start(programs, folder, cleanup):
    """Starts both in `folder` and returns a client. The ExitStack `cleanup` ends them."""
    tokens, key = folder / "tokens", folder / "service-account.key"
    tokens.touch(mode=0o600)
    tokens.write_text(TOKEN_FILE)
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True, capture_output=True)
    etcd, port = f"http://127.0.0.1:{free_port()}", free_port()
    spawn([programs / "etcd", "--data-dir", folder / "etcd", "--unsafe-no-fsync",
           "--listen-client-urls", etcd, "--advertise-client-urls", etcd,
           "--listen-peer-urls", f"http://127.0.0.1:{free_port()}"], folder / "etcd.log", cleanup)
    server = spawn(
        [programs / "kube-apiserver", f"--etcd-servers={etcd}", f"--cert-dir={folder}",
         "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", f"--secure-port={port}",
         "--authorization-mode=RBAC", "--allow-privileged=true", f"--token-auth-file={tokens}",
         "--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none",
         "--service-account-issuer=https://kubernetes.default.svc",
         f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}"],
        folder / "log", cleanup)
    client = wait_until_ready(server, f"127.0.0.1:{port}", folder / "log", "/readyz")
    cleanup.callback(client.close)
    return client
