# What is typical for k3s, and has no effect on shoal.
apiVersion: apps/v1
kind: Deployment
metadata: {name: blog}
spec:
  selector: {matchLabels: {app: blog}}
  template:
    metadata: {labels: {app: blog}}
    spec:
      containers: [{name: blog, image: blog, env: [{name: DATABASE, value: "10.43.0.7:5432"}]}]
      volumes: [{name: posts, persistentVolumeClaim: {claimName: posts}}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: posts}
spec: {storageClassName: longhorn, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: blog}
spec: {selector: {app: blog}, clusterIP: 10.43.0.9, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: blog
  annotations:
    traefik.ingress.kubernetes.io/router.entrypoints: websecure
    traefik.ingress.kubernetes.io/router.middlewares: default-strip@kubernetescrd
spec:
  ingressClassName: traefik
  defaultBackend: {service: {name: blog, port: {number: 80}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: files}
spec:
  selector: {matchLabels: {app: files}}
  template:
    metadata: {labels: {app: files}}
    spec:
      nodeSelector: {k3s.io/hostname: pi-2, kubernetes.io/os: linux}
      containers: [{name: files, image: files, ports: [{containerPort: 80, hostPort: 80}]}]
      volumes:
        - {name: media, hostPath: {path: /mnt/media}}
        - {name: runtime, hostPath: {path: /run/k3s/containerd/containerd.sock}}
  volumeClaimTemplates:
    - metadata: {name: shared}
      spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: files}
spec: {selector: {app: files}, type: LoadBalancer, loadBalancerIP: 192.0.2.50, ports: [{port: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: files-ipv6}
spec: {selector: {app: files}, ipFamilyPolicy: RequireDualStack, ports: [{port: 8080}]}
---
apiVersion: helm.cattle.io/v1
kind: HelmChart
metadata: {name: grafana, namespace: kube-system}
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: strip}
