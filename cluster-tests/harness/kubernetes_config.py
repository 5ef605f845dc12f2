"""The certificates, configuration files and flags of a KubernetesCluster.

The address ranges are those of k3s. The programs have their default settings, except where a
comment says why not."""

import base64
import json
import subprocess

from harness.local_cluster import output_of

NODE, NODE_ADDRESS = "old-1", "192.0.2.10"
POD_RANGE, SERVICE_RANGE, API_SERVICE_ADDRESS = "10.42.0.0/24", "10.43.0.0/16", "10.43.0.1"
# These addresses exist only in the network namespace of the cluster.
REGISTRY, ETCD = "127.0.0.1:5000", "http://127.0.0.1:2379"
CONTEXT = "kubernetes"

KUBECONFIG = """apiVersion: v1
kind: Config
current-context: {context}
contexts:
- name: {context}
  context: {{cluster: {context}, user: {user}}}
clusters:
- name: {context}
  cluster:
    server: https://127.0.0.1:{port}
    certificate-authority-data: {authority}
users:
- name: {user}
  user:
    client-certificate-data: {certificate}
    client-key-data: {key}
"""

# As in tools/machines/local/containerd.cpp, which explains the settings.
CONTAINERD = f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "local.test/pause:1"
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "/usr/lib/cni"
conf_dir = "/var/lib/cni/config"
[plugins."io.containerd.grpc.v1.cri".registry]
CONFIG_PATH = ""
[plugins."io.containerd.grpc.v1.cri".registry.mirrors."*"]
endpoint = ["http://{REGISTRY}"]
"""

POD_NETWORK = {
    "cniVersion": "1.0.0",
    "name": "pods",
    "plugins": [
        {
            "type": "ptp",
            "ipam": {"type": "host-local", "subnet": POD_RANGE, "routes": [{"dst": "0.0.0.0/0"}]},
        },
        {"type": "portmap", "capabilities": {"portMappings": True}},
    ],
}


def issue_certificate(folder, name, subject, *extensions):
    """Writes NAME.crt and NAME.key. The certificate "authority" signs itself and all others."""
    words = "openssl req -x509 -noenc -days 30 -newkey ec -pkeyopt ec_paramgen_curve:P-256".split()
    words += ["-config", "/dev/null", "-subj", subject]
    words += ["-out", f"{name}.crt", "-keyout", f"{name}.key"]
    if name != "authority":
        words += ["-CA", "authority.crt", "-CAkey", "authority.key"]
    for extension in extensions:
        words += ["-addext", extension]
    output_of(subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False))


def write_kubeconfig(folder, port, user, group):
    """Issues a certificate for a user, and returns the path of a kubeconfig with it."""

    def encoded(name):
        return base64.b64encode((folder / name).read_bytes()).decode()

    issue_certificate(folder, user, f"/O={group}/CN={user}", "extendedKeyUsage=clientAuth")
    path = folder / f"{user}.kubeconfig"
    path.touch(mode=0o600)
    path.write_text(
        KUBECONFIG.format(
            context=CONTEXT,
            user=user,
            port=port,
            authority=encoded("authority.crt"),
            certificate=encoded(f"{user}.crt"),
            key=encoded(f"{user}.key"),
        )
    )
    return str(path)


def kubelet_config(folder):
    return {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "authentication": {"x509": {"clientCAFile": str(folder / "authority.crt")}},
        # kubernetes_machine names the cgroups after the folder.
        "cgroupDriver": "cgroupfs",
        "cgroupRoot": f"/{folder.name}",
        # The host may have swap, a disk that is nearly full, and no CAP_SYS_RESOURCE.
        "failSwapOn": False,
        "evictionHard": {"nodefs.available": "100Mi"},
        "imageGCHighThresholdPercent": 100,
        "oomScoreAdj": 0,
        # Pods must not learn the name servers of the host.
        "resolvConf": "",
        "volumePluginDir": "/var/lib/kubelet/volume-plugins",
    }


def write_files(folder, port):
    """Writes what the programs read. Returns the path of the administrator's kubeconfig, which the
    programs use, too."""
    issue_certificate(
        folder,
        "authority",
        "/CN=kubernetes",
        "basicConstraints=critical,CA:TRUE",
        "keyUsage=keyCertSign",
    )
    addresses = f"IP:127.0.0.1,IP:{NODE_ADDRESS},IP:{API_SERVICE_ADDRESS}"
    issue_certificate(folder, "server", "/CN=kube-apiserver", f"subjectAltName={addresses}")
    issue_certificate(folder, "tokens", "/CN=service-accounts")
    (folder / "containerd.toml").write_text(CONTAINERD)
    (folder / "kubelet.json").write_text(json.dumps(kubelet_config(folder)))
    (folder / "lib/cni/config").mkdir(parents=True)
    (folder / "lib/cni/config/pods.conflist").write_text(json.dumps(POD_NETWORK))
    return write_kubeconfig(folder, port, "admin", "system:masters")


def flags_of_programs(folder, port):
    """Returns the flags of each program, by its name."""
    client = f"--kubeconfig={folder}/admin.kubeconfig"
    return {
        "containerd": [f"--config={folder}/containerd.toml"],
        "etcd": ["--data-dir=/var/lib/etcd"],
        "kube-apiserver": [
            f"--etcd-servers={ETCD}",
            f"--secure-port={port}",
            f"--advertise-address={NODE_ADDRESS}",
            f"--service-cluster-ip-range={SERVICE_RANGE}",
            "--authorization-mode=RBAC",
            "--allow-privileged=true",
            f"--client-ca-file={folder}/authority.crt",
            f"--tls-cert-file={folder}/server.crt",
            f"--tls-private-key-file={folder}/server.key",
            f"--kubelet-client-certificate={folder}/admin.crt",
            f"--kubelet-client-key={folder}/admin.key",
            "--kubelet-preferred-address-types=InternalIP",
            "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
            f"--service-account-key-file={folder}/tokens.crt",
            f"--service-account-signing-key-file={folder}/tokens.key",
        ],
        "kube-controller-manager": [
            client,
            "--leader-elect=false",
            "--use-service-account-credentials",
            f"--root-ca-file={folder}/authority.crt",
            f"--service-account-private-key-file={folder}/tokens.key",
            "--flex-volume-plugin-dir=/var/lib/kubelet/volume-plugins",
        ],
        "kube-scheduler": [client, "--leader-elect=false"],
        "kubelet": [
            client,
            f"--config={folder}/kubelet.json",
            f"--hostname-override={NODE}",
            f"--node-ip={NODE_ADDRESS}",
        ],
        "kube-proxy": [
            client,
            f"--hostname-override={NODE}",
            f"--cluster-cidr={POD_RANGE}",
            "--oom-score-adj=0",
            "--conntrack-max-per-core=0",  # the size of that table is a setting of the whole host
        ],
    }
