"""rsyslog collects the logs of all pods, asks the API about each pod, and ships the lines over
TCP."""

from harness.containers import DEFAULT, pod
from harness.waiting import until

MODULES = "imfile", "lmnet", "lmnetstrms", "lmnsd_ptcp", "lmregexp", "lmtcpclt", "mmkubernetes"
IMAGE = {
    "packages": ["rsyslog", "rsyslog-kubernetes", "libestr0", "libfastjson4", "liblognorm5"],
    "folders": ["modules"],
    "programs": {
        "bin/rsyslogd": "usr/sbin/rsyslogd",
        **{f"modules/{name}.so": f"usr/lib/*/rsyslog/{name}.so" for name in MODULES},
    },
}

# The module finds the pod in the name of the file. Its uid and its labels come from the API.
MANIFESTS = r"""
{apiVersion: v1, kind: Namespace, metadata: {name: logging}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: rsyslog, namespace: logging}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: rsyslog}
rules: [{apiGroups: [""], resources: [pods, namespaces], verbs: [get]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: rsyslog}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: rsyslog}
subjects: [{kind: ServiceAccount, name: rsyslog, namespace: logging}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: rsyslog, namespace: logging}
data:
  rsyslog.conf: |
    global(workDirectory="/tmp" abortOnUncleanConfig="on")
    module(load="imfile")
    module(load="mmkubernetes" tls.cacert="/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"
           tokenfile="/var/run/secrets/kubernetes.io/serviceaccount/token")
    template(name="line" type="string" string="%$!kubernetes!namespace_name% %$!kubernetes!pod_name% %$!kubernetes!container_name% %$!kubernetes!pod_id% %$!kubernetes!labels!app% %msg%\n")
    input(type="imfile" file="/var/log/containers/*.log" tag="pods" addMetadata="on" ruleset="pods")
    ruleset(name="pods") {
      action(type="mmkubernetes" action.resumeRetryCount="-1" action.resumeInterval="1")
      action(type="omfwd" target="archive.logging" port="514" protocol="tcp" template="line"
             action.resumeRetryCount="-1" action.resumeInterval="1")
    }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: rsyslog, namespace: logging}
spec:
  selector: {matchLabels: {app: rsyslog}}
  template:
    metadata: {labels: {app: rsyslog}}
    spec:
      serviceAccountName: rsyslog
      containers:
      - name: rsyslog
        image: local.test/rsyslog:1
        command: [rsyslogd, -n, -iNONE, -M/modules, -f/config/rsyslog.conf]
        volumeMounts: [{name: config, mountPath: /config},
          {name: logs, mountPath: /var/log, readOnly: true}]
      volumes: [{name: config, configMap: {name: rsyslog}},
        {name: logs, hostPath: {path: /var/log}}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: archive, namespace: logging}
spec:
  selector: {matchLabels: {app: archive}}
  template:
    metadata: {labels: {app: archive}}
    spec:
      containers:
      - name: archive
        image: local.test/busybox:1
        command: [sh, -c, "touch /tmp/lines; exec nc -ll -p 514 -e sh -c 'cat >> /tmp/lines'"]
---
apiVersion: v1
kind: Service
metadata: {name: archive, namespace: logging}
spec: {selector: {app: archive}, ports: [{port: 514}], internalTrafficPolicy: Local}
"""  # noqa: E501 (a template of rsyslog cannot be broken)


def install(cluster):
    cluster.add_image("rsyslog", IMAGE)
    cluster.apply(MANIFESTS)


def check(cluster, word):
    def shipped():
        return "".join(
            cluster.kubectl(
                "exec", "-n", "logging", each["metadata"]["name"], "--", "cat", "/tmp/lines"
            )
            for each in cluster.running_pods("logging", "app=archive")
        ).splitlines()

    def log_on(node, name):
        """Starts a pod that writes one line. Returns the fields of that line in the archive."""
        text = f"one line of {name}"
        until(
            "the pod",
            lambda: cluster.create(pod(name, f"echo {text}; exec sleep 9999", nodeName=node)),
        )
        lines = until(
            f"the line of {name}", lambda: [line for line in shipped() if line.endswith(text)]
        )
        return lines[0].split(" ")

    for node in cluster.live:
        name = f"{word}-{node}"
        assert (fields := log_on(node, name))[:3] == ["default", name, "app"], fields
    # The module does not repeat a request that has gone to a node which has just died.
    until(
        "the API has only live endpoints",
        lambda: cluster.api.get(DEFAULT + "/endpoints/kubernetes")["subsets"][0]["addresses"],
        lambda addresses: len(addresses) == len(cluster.live),
    )
    for node in cluster.live:
        name = f"{word}-{node}-labelled"
        fields = log_on(node, name)
        assert fields[:5] == [
            "default",
            name,
            "app",
            cluster.wait_ready(name)["metadata"]["uid"],
            name,
        ], fields
