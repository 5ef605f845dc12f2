"""Sets up a node in the guest from the package's configuration file."""

import tempfile

from guest import ADDRESS
from harness.api import Api, tls_of
from harness.containers import BUSYBOX, DEFAULT, ContainerCluster, is_ready
from harness.programs import ROOT
from harness.waiting import until
from systems import CACHE, output

DATA = "/var/lib/shoal"
SYSTEMD_CGROUP = """
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options.SystemdCgroup = true
"""


def install(guest, package):
    """Installs or upgrades the package. Also imports an image, because the guest cannot pull
    any."""
    guest.copy(package, "shoal.deb")
    guest.run("dpkg --force-confold --install shoal.deb")
    if guest.run("find . -name config.toml"):
        return
    with tempfile.TemporaryDirectory() as folder:
        output(ROOT / "tools/images", "--folder", f"{folder}/images", "build", "busybox")
        output("tar", "-cf", f"{folder}/images.tar", "-C", f"{folder}/images", ".")
        guest.copy(f"{folder}/images.tar", "images.tar")
    guest.run(f"""export CONTAINERD_NAMESPACE=k8s.io
        ctr images import images.tar
        ctr images tag --force busybox:1 {BUSYBOX}
        ctr images remove busybox:1
        cp /etc/shoal/shoald.conf /etc/containerd/config.toml .""")


class InstalledNode(ContainerCluster):
    """Replaces the guest's node with a new one. Has the functions of ContainerCluster that use only
    the API."""

    def __init__(self, guest, settings, containerd_settings):
        self.guest, self.kubeconfig = guest, CACHE / "kubeconfig"
        self.server = f"https://127.0.0.1:{guest.setting('api')}"
        if guest.run(f"systemctl is-active -q shoal && ls {DATA}/pods || true"):
            self.connect()
            self.delete_pods()
            self.api.close()
        lines = "\n".join([f"advertise = {ADDRESS}", "init = true", *settings])
        guest.run(
            f"systemctl stop shoal; rm -rf {DATA}; echo '{lines}' | "
            "cat shoald.conf - > /etc/shoal/shoald.conf"
        )
        self.configure_containerd(containerd_settings)
        guest.run("systemctl enable --now shoal")
        self.connect()
        until(
            "the default service account",
            lambda: self.api.get(DEFAULT + "/serviceaccounts/default"),
        )
        self.wait_node()

    def configure_containerd(self, settings):
        self.guest.run(
            f"echo '{settings}' | cat config.toml - > /etc/containerd/config.toml; "
            "systemctl restart containerd"
        )

    def connect(self):
        self.kubeconfig.touch(0o600)
        self.kubeconfig.write_text(
            until(
                "the kubeconfig", lambda: self.guest.run(f"cat {DATA}/admin.kubeconfig || sleep 1")
            )
        )
        self.api = Api(self.server, tls_of(self.kubeconfig), timeout_s=30)
        until("the API", lambda: self.api.get("/readyz"))

    def wait_node(self):
        until(
            "a ready node",
            lambda: self.api.get("/api/v1/nodes/n1"),
            lambda node: is_ready(node) and not node["spec"].get("taints"),
        )

    def kubectl(self, *words):
        return output(
            ROOT / "tools/kubectl",
            "--kubeconfig",
            self.kubeconfig,
            "--server",
            self.server,
            "--cache-dir",
            CACHE / "kubectl",
            *words,
        )
