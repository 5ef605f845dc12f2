"""Flux deploys an application from a Git repository inside the cluster, repairs it, and prunes it
when a commit replaces it.

The kustomize controller runs on the leader's node, so another pod has to take over its lease.
"""

from addon_cluster import SLOW_S
from go_modules import Module
from harness.waiting import until

# Flux speaks only the smart protocol of Git, which git-http-backend serves as a CGI program.
GIT_IMAGE = {
    "packages": ["git", "libpcre2-8-0"],
    "programs": {
        "bin/git": "usr/bin/git",
        "bin/git-http-backend": "usr/lib/git-core/git-http-backend",
    },
    "folders": ["www/cgi-bin"],
    "links": {"www/cgi-bin/git": "/bin/git-http-backend"},
}

GIT_SERVER = """
apiVersion: v1
kind: Pod
metadata: {name: git, labels: {app: git}}
spec:
  containers:
  - name: git
    image: local.test/git:1
    command: [sh, -c, "git init --quiet --initial-branch=main /tmp/site && exec httpd -f -h /www"]
    env: [{name: GIT_PROJECT_ROOT, value: /tmp}, {name: GIT_HTTP_EXPORT_ALL, value: "1"}]
    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
---
{apiVersion: v1, kind: Service, metadata: {name: git},
  spec: {selector: {app: git}, ports: [{port: 80}]}}
"""
COMMIT = """cd /tmp/site && cat > site.yaml && git add . &&
git -c user.name=test -c user.email=test@local.test commit --quiet --message=change &&
  git rev-parse HEAD"""

SYNC = """
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: site}
spec: {url: "http://git.default/cgi-bin/git/site", ref: {branch: main}, interval: 5s}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: site}
spec: {sourceRef: {kind: GitRepository, name: site}, targetNamespace: default, prune: true,
  wait: true, interval: 10s, timeout: 2m}
"""

SITE = """
{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}, data: {index.html: NAME}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: 2
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: web, image: "local.test/busybox:1", command: [httpd, -f, -h, /www],
          volumeMounts: [{name: www, mountPath: /www}],
         readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}
      volumes: [{name: www, configMap: {name: NAME}}]
---
{apiVersion: v1, kind: Service, metadata: {name: NAME},
  spec: {selector: {app: NAME}, ports: [{port: 80}]}}
"""
KUSTOMIZATION = "/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/default/kustomizations/site"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"


def install_controller(cluster, name, node):
    """Each controller has a namespace of its own, because its manifests grant its roles to the
    default service account."""
    module = Module(f"github.com/fluxcd/{name}")
    cluster.add_image(
        f"fluxcd/{name}",
        programs=[module.program(name)],
        tag=module.version,
        Entrypoint=[name],
        User="65534:65534",
    )
    cluster.kubectl("create", "namespace", name)
    manifests = cluster.kustomize(
        *(module.folder / "config" / part for part in ("crd", "rbac", "manager")), namespace=name
    )
    cluster.apply_on(node, manifests, name, f"app={name}")


def install(cluster):
    follower, _, leader = cluster.three_voters()
    cluster.add_image("git", GIT_IMAGE)
    cluster.apply_on(follower, GIT_SERVER, "default", "app=git")
    # The source controller has the strategy Recreate, so it would wait for its node for five
    # minutes.
    install_controller(cluster, "source-controller", follower)
    install_controller(cluster, "kustomize-controller", leader)
    cluster.ready_pod("default", "app=git")
    cluster.apply(SYNC)


def check(cluster, word):
    commit = cluster.kubectl(
        "exec", "-i", "git", "--", "sh", "-c", COMMIT, input=SITE.replace("NAME", word)
    ).strip()
    until(
        "Flux reports the commit as applied and healthy",
        lambda: cluster.api.get(KUSTOMIZATION).get("status", {}),
        lambda status: status["lastAppliedRevision"] == f"main@sha1:{commit}",
        SLOW_S,
    )
    until(
        "the site answers",
        lambda: cluster.kubectl(
            "exec", "git", "--", "sh", "-c", f"timeout 5 wget -q -O - http://{word} || true"
        ),
        lambda page: page == word,
    )
    until(
        "Flux has pruned the previous site",
        lambda: [each["metadata"]["name"] for each in cluster.api.get(DEPLOYMENTS)["items"]],
        lambda names: names == [word],
    )
    cluster.kubectl("scale", "deployment", word, "--replicas=1")
    until(
        "Flux has undone a manual change",
        lambda: cluster.api.get(f"{DEPLOYMENTS}/{word}")["spec"]["replicas"] == 2,
    )
