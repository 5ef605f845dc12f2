"""Traefik serves Ingresses behind a Service of the type LoadBalancer, for a client outside of the
nodes."""

import http.client

from addon_cluster import conda_program
from harness.waiting import until

MANIFESTS = """
{apiVersion: v1, kind: Namespace, metadata: {name: traefik}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: traefik, namespace: traefik}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: traefik}
rules:
- {apiGroups: [""], resources: [services, secrets, nodes], verbs: [get, list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses],
    verbs: [get, list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik}
subjects: [{kind: ServiceAccount, name: traefik, namespace: traefik}]
---
{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: traefik},
  spec: {controller: traefik.io/ingress-controller}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: traefik, namespace: traefik}
spec:
  selector: {matchLabels: {app: traefik}}
  template:
    metadata: {labels: {app: traefik}}
    spec:
      serviceAccountName: traefik
      securityContext: {runAsUser: 65532, runAsNonRoot: true}
      containers:
      - name: traefik
        image: local.test/traefik:1
        command: [traefik, --global.checkNewVersion=false, --ping,
          "--entryPoints.web.address=:8000",
                  --providers.kubernetesIngress.ingressEndpoint.publishedService=traefik/traefik]
        readinessProbe: {httpGet: {path: /ping, port: 8080}, periodSeconds: 2, timeoutSeconds: 10}
---
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: traefik}
spec: {type: LoadBalancer, selector: {app: traefik}, ports: [{port: 80, targetPort: 8000}]}
"""

SITE = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: NAME}
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
      - {name: web, image: "local.test/busybox:1",
          command: [sh, -c, "echo NAME > /tmp/index.html; exec httpd -f -h /tmp"],
         readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}
---
{apiVersion: v1, kind: Service, metadata: {name: NAME},
  spec: {selector: {app: NAME}, ports: [{port: 80}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: NAME}
spec:
  ingressClassName: traefik
  rules: [{host: NAME.test, http: {paths: [{path: /, pathType: Prefix,
    backend: {service: {name: NAME, port: {number: 80}}}}]}}]
"""
INGRESSES = "/apis/networking.k8s.io/v1/namespaces/default/ingresses"
REQUESTS_IN_A_ROW = 30  # enough to reach every Traefik and every pod behind it


def install(cluster):
    cluster.add_image("traefik", programs=[conda_program("traefik=3.7.1", "traefik")])
    address = cluster.nodes["n1"]["address"].rsplit(".", 1)[0] + ".200"
    cluster.kubectl(
        "-n",
        "kube-system",
        "create",
        "configmap",
        "shoal-load-balancers",
        f"--from-literal=addresses={address}",
    )
    cluster.apply(MANIFESTS)
    until(
        "Traefik runs on each node",
        lambda: len(cluster.running_pods("traefik", "app=traefik")) == len(cluster.live),
    )


def fetch_many(address, host):
    """Returns the different answers, or the first error."""
    answers = set()
    for _ in range(REQUESTS_IN_A_ROW):
        link = http.client.HTTPConnection(address, timeout=5)
        try:
            link.request("GET", "/", headers={"Host": host})
            answers.add(link.getresponse().read().decode())
        except (OSError, http.client.HTTPException) as error:
            return {repr(error)}
        finally:
            link.close()
    return answers


def check(cluster, word):
    cluster.apply(SITE.replace("NAME", word))
    ingress = until(
        "Traefik has published its address",
        lambda: cluster.api.get(f"{INGRESSES}/{word}"),
        lambda found: found["status"]["loadBalancer"]["ingress"],
    )
    address = ingress["status"]["loadBalancer"]["ingress"][0]["ip"]
    for each in cluster.api.get(INGRESSES)["items"]:
        name = each["metadata"]["name"]
        until(
            f"{name}.test is served",
            lambda: cluster.in_network(lambda: fetch_many(address, f"{name}.test"), "switch"),
            lambda answers: answers == {f"{name}\n"},
        )
