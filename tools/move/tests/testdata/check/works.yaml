# Nothing here may raise a false alarm.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: passwords.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Password, plural: passwords}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
{apiVersion: example.com/v1, kind: Password, metadata: {name: first}, spec: {secretName: generated}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      serviceAccountName: db
      nodeSelector: {kubernetes.io/os: linux}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: example.com/serverless, operator: DoesNotExist}]}]
      containers:
        - name: db
          image: postgres
          envFrom: [{secretRef: {name: generated}}, {configMapRef: {name: absent, optional: true}}, {configMapRef: {name: kube-root-ca.crt}}]
          env: [{name: DAY, valueFrom: {configMapKeyRef: {name: settings, key: day}}}]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: zone, hostPath: {path: /etc/localtime}}, {name: run, hostPath: {path: /run/db}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ServiceAccount, metadata: {name: db}}
  - {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ipFamilyPolicy: PreferDualStack, ports: [{port: 5432}]}}
  - {apiVersion: v1, kind: Service, metadata: {name: db-0}, spec: {selector: {statefulset.kubernetes.io/pod-name: db-0}, ports: [{port: 5432}]}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  day: 2027-01-01
  ports: 22:22
  trusted: 10.43.0.0/16
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: db}, {kind: Group, name: admins}]
