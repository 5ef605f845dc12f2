# Connections that work only in the old cluster. The policy of "open" may admit the nodes.
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  containers:
    - name: web
      image: web
      envFrom: [{secretRef: {name: web}}]
      args: [--api=https://kubernetes.default.svc, --cache=cache.default.svc, --logs=loki.monitoring.svc:3100]
---
# postgres://app:hunter2@pg.db.svc.cluster.local/app
{apiVersion: v1, kind: Secret, metadata: {name: web}, data: {url: cG9zdGdyZXM6Ly9hcHA6aHVudGVyMkBwZy5kYi5zdmMuY2x1c3Rlci5sb2NhbC9hcHA=}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: only-traefik}
spec:
  podSelector: {}
  ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app.kubernetes.io/name: traefik}}}]}, {ports: [{port: 9090}]}]
---
{apiVersion: v1, kind: Pod, metadata: {name: open, labels: {app: open}}, spec: {containers: [{name: web, image: web}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: open}, spec: {type: NodePort, selector: {app: open}, ports: [{port: 80, nodePort: 30080}]}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: open}, spec: {defaultBackend: {service: {name: open, port: {number: 80}}}}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: nodes}
spec: {podSelector: {matchLabels: {app: open}}, ingress: [{from: [{ipBlock: {cidr: 192.0.2.0/24}}]}]}
