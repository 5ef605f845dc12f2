# References that lead nowhere, and kinds that are not served.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      serviceAccountName: web
      priorityClassName: urgent
      initContainers:
        - {name: setup, image: web, envFrom: [{secretRef: {name: absent}}]}
      containers:
        - name: web
          image: web
          env: [{name: COLOR, valueFrom: {configMapKeyRef: {name: settings, key: colour}}}]
          resources: {limits: {example.com/gpu: 1}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: red}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: lost}, spec: {selector: {app: wbe}, ports: [{port: 80}]}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, annotations: {cert-manager.io/cluster-issuer: letsencrypt}}
spec: {defaultBackend: {service: {name: web, port: {name: http}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: api}
spec: {maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: api}}
---
{apiVersion: policy/v1beta1, kind: PodDisruptionBudget, metadata: {name: web, namespace: old}}
---
{apiVersion: extensions/v1beta1, kind: Ingress, metadata: {name: web, namespace: old}}
---
{apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: web, namespace: old}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: gp3}, provisioner: ebs.csi.aws.com}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: malformed, namespace: old}, spec: {template: {spec: {volumes: 7}}}}
