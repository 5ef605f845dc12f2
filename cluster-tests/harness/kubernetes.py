"""A real Kubernetes with one node, which resembles k3s. Needs root and micromamba.

with KubernetesCluster() as cluster:
    cluster.add_images("postgres")
    print(cluster.kubectl("get", "nodes"))

Only its API is reachable from outside. Use `with inside(cluster.network)` for pods and Services.
It has no DNS, and no controller serves its Ingresses."""

import contextlib
import os
import pathlib
import socket
import subprocess
import tempfile

from harness import kubernetes_config as config
from harness.api import AUTOMATIC, Api, tls_of
from harness.forwarder import Forwarder
from harness.local_cluster import inside, is_ready, output_of
from harness.processes import Process
from harness.programs import ROOT
from harness.waiting import PATIENCE_S, until

MACHINE = pathlib.Path(__file__).resolve().with_name("kubernetes_machine")
DEFAULT_VOLUMES, VOLUME_SIZE = 40, "5Gi"
LOG_TAIL_CHARACTERS = 2000


def run(*command, **options):
    """Runs a command, which must succeed, and returns its output."""
    return output_of(
        subprocess.run(
            command, capture_output=True, text=True, timeout=4 * PATIENCE_S, check=False, **options
        )
    )


class KubernetesCluster(contextlib.ExitStack):
    """The cluster runs within a `with`, which sets these attributes:

    kubeconfig   the path of the administrator's kubeconfig, whose context is "kubernetes"
    api          a client of the API
    forwarder    the Forwarder through which both reach the API
    network      the path of the node's network namespace
    folder       contains the volumes, the images and PROGRAM.log, and is deleted at the end"""

    def __init__(self, flags=None, volumes=DEFAULT_VOLUMES):
        """`flags` has further flags by the name of their program. `volumes` is the number of claims
        that the default StorageClass can serve."""
        super().__init__()
        self._flags, self._volumes = flags or {}, volumes

    def __enter__(self):
        if os.geteuid() != 0:
            raise AssertionError("Run this as root: a kubelet needs namespaces and cgroups.")
        try:
            self._start_machine()
            self._start_programs()
            self._add_classes()
        except BaseException:
            self.close()
            raise
        return self

    def _start_machine(self):
        programs = run(ROOT / "tools/dev/fetch_kubernetes").strip()
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="shoal-kubernetes-"))
        self._launchers = {}  # by program: the nsenter whose child it is
        self.callback(lambda: [launcher.wait() for launcher in self._launchers.values()])
        # Leaving the context of a Popen closes its input, and then waits for it. With a session of
        # its own, the script can still clean up after Ctrl-C.
        machine = self.enter_context(
            subprocess.Popen(
                [MACHINE, self.folder, programs, config.NODE_ADDRESS],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
                start_new_session=True,
            )
        )
        self._first_pid = machine.stdout.readline().strip()
        if not self._first_pid:
            raise AssertionError(f"{MACHINE} has failed; see its message above")
        self.network = f"/proc/{self._first_pid}/ns/net"
        self.forwarder = self.enter_context(contextlib.closing(Forwarder(self.network)))

    def _start_programs(self):
        self.kubeconfig = config.write_files(self.folder, self.forwarder.port)
        self.tls = tls_of(self.kubeconfig)
        self.api = self.client()
        flags = config.flags_of_programs(self.folder, self.forwarder.port)

        def start(*names):
            for name in names:
                self._spawn(name, self.on_node(name, *flags[name], *self._flags.get(name, ())))

        start("etcd", "containerd")
        self.add_images("pause", "busybox")
        self._spawn(
            "registry",
            self.on_node(*self._images("serve", config.REGISTRY), with_mounts=False),
        )
        self._until("etcd listens", lambda: self._listens(config.ETCD))
        start("kube-apiserver")
        self._until("kube-apiserver is ready", lambda: self.api.get("/readyz"))
        start("kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy")
        self._until("the registry listens", lambda: self._listens(config.REGISTRY))
        self._until("the node accepts pods", self._accepts_pods)

    def _spawn(self, name, command):
        # The environment is small, because a proxy or a KUBECONFIG of the caller must not apply.
        path = f"{self.folder}/bin:{os.environ['PATH']}:/usr/sbin:/sbin"
        with open(self.folder / f"{name}.log", "w") as log:
            self._launchers[name] = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env={"PATH": path, "HOME": str(self.folder)},
                start_new_session=True,
            )

    def _until(self, what, condition):
        """Like until(), but fails at once if a program has ended."""

        def read():
            for name, launcher in self._launchers.items():
                if launcher.poll() is not None:
                    log = (self.folder / f"{name}.log").read_text(errors="replace")
                    raise AssertionError(f"{name} has ended:\n{log[-LOG_TAIL_CHARACTERS:]}")
            return condition()

        until(what, read, every_s=0.1)

    def _listens(self, address):
        with inside(self.network), socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", int(address.rpartition(":")[2]))) == 0

    def _accepts_pods(self):
        self.api.get("/api/v1/namespaces/default/serviceaccounts/default")
        node = self.api.get(f"/api/v1/nodes/{config.NODE}")
        return is_ready(node) and not node["spec"].get("taints")

    def _add_classes(self):
        self.add_storage_class("local-path", "rancher.io/local-path", self._volumes, default=True)
        self.api.call(
            "POST",
            "/apis/networking.k8s.io/v1/ingressclasses",
            {
                "metadata": {
                    "name": "traefik",
                    "annotations": {"ingressclass.kubernetes.io/is-default-class": "true"},
                },
                "spec": {"controller": "traefik.io/ingress-controller"},
            },
        )

    def _images(self, *words):
        return [ROOT / "tools/images", "--folder", self.folder / "images", *words]

    def add_images(self, *recipes):
        """Builds recipes of tools/images. The node pulls them as NAME:1 from any registry."""
        run(*self._images("build", *recipes))

    def add_storage_class(self, name, provisioner, volumes, default=False):
        """The provisioner does not run. Instead, the class gets this number of volumes in advance.
        Each serves one claim, and is not used again."""
        annotations = {"storageclass.kubernetes.io/is-default-class": str(default).lower()}
        self.api.call(
            "POST",
            "/apis/storage.k8s.io/v1/storageclasses",
            {
                "metadata": {"name": name, "annotations": annotations},
                "provisioner": provisioner,
                "volumeBindingMode": "WaitForFirstConsumer",
            },
        )
        on_node = {"key": "kubernetes.io/hostname", "operator": "In", "values": [config.NODE]}
        for number in range(volumes):
            folder = self.folder / "volumes" / f"{name}-{number}"
            folder.mkdir(parents=True)
            folder.chmod(0o777)
            spec = {
                "storageClassName": name,
                "capacity": {"storage": VOLUME_SIZE},
                "accessModes": ["ReadWriteOnce"],
                "hostPath": {"path": str(folder)},
                "nodeAffinity": {
                    "required": {"nodeSelectorTerms": [{"matchExpressions": [on_node]}]}
                },
            }
            volume = {"metadata": {"name": folder.name}, "spec": spec}
            self.api.call("POST", "/api/v1/persistentvolumes", volume)

    def add_user(self, name):
        """Returns the path of a kubeconfig for a user who has no roles yet."""
        return config.write_kubeconfig(self.folder, self.forwarder.port, name, "users")

    def client(self, timeout_s=AUTOMATIC):
        api = Api(f"https://127.0.0.1:{self.forwarder.port}", self.tls, timeout_s)
        return self.enter_context(contextlib.closing(api))

    def kubectl(self, *words, **options):
        files = ["--kubeconfig", self.kubeconfig, "--cache-dir", self.folder / "kubectl"]
        return run(ROOT / "tools/kubectl", *files, *words, **options)

    def on_node(self, *command, with_mounts=True):
        """Returns a command line that runs a command in the namespaces of the node."""
        namespaces = ["--net", "--uts", "--ipc", "--pid", *(["--mount"] if with_mounts else [])]
        return ["nsenter", "--target", self._first_pid, *namespaces, *map(str, command)]

    def servers(self):
        """Returns the processes of etcd, containerd and the five programs of Kubernetes."""
        return [
            Process(name, int(run("pgrep", "--parent", str(launcher.pid))))
            for name, launcher in self._launchers.items()
            if name != "registry"
        ]
