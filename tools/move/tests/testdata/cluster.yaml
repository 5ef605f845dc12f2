# The namespace shop of a cluster, reduced to the fields that a plan reads.
- {apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: shop}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: shop, uid: ca}}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: longhorn, uid: longhorn}, provisioner: driver.longhorn.io}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: web, namespace: shop, uid: ingress}, spec: {ingressClassName: traefik}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: shop, uid: hook}
  webhooks: [{clientConfig: {service: {namespace: shop, name: web}}}]
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: other, uid: other-hook}
  webhooks: [{clientConfig: {service: {namespace: other, name: web}}}]

- apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop, uid: service}
  spec: {clusterIP: 10.43.0.5, clusterIPs: [10.43.0.5], ipFamilies: [IPv4], ports: [{port: 80, nodePort: 31000}]}
- {apiVersion: v1, kind: Service, metadata: {name: db, namespace: shop, uid: headless}, spec: {clusterIP: None}}
- apiVersion: v1
  kind: Service
  metadata:
    name: fixed
    namespace: shop
    uid: fixed
    managedFields: [{manager: kubectl, fieldsV1: {"f:spec": {"f:clusterIP": {}}}}]
  spec: {clusterIP: 10.43.0.6}

- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: web, namespace: shop, uid: web}
  spec:
    replicas: 2
    template:
      spec: &web
        containers: [{name: web, image: web}]
        volumes:
          - {name: uploads, persistentVolumeClaim: {claimName: uploads}}
          - {name: archive, persistentVolumeClaim: {claimName: archive}}
  status: {readyReplicas: 2}
- apiVersion: apps/v1
  kind: ReplicaSet
  metadata:
    name: web-1
    namespace: shop
    uid: web-1
    ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: web, controller: true}]
- apiVersion: v1
  kind: Pod
  metadata:
    name: web-1-a
    namespace: shop
    uid: web-1-a
    ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: web-1, controller: true}]
  spec: {<<: *web, nodeName: old-2}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: db, namespace: shop, uid: db}
  spec:
    replicas: 1
    persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}
    template: {spec: {nodeSelector: {disk: fast}, containers: [{name: db, image: postgres, args: [serve]}]}}
    volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: local-path}}]
  status: {readyReplicas: 1}
- apiVersion: batch/v1
  kind: CronJob
  metadata: {name: report, namespace: shop, uid: report}
  spec: {suspend: false, jobTemplate: {spec: {template: {spec: *web}}}}
- {apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop, uid: migrate}, spec: {}}

- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: uploads, namespace: shop, uid: uploads, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
  spec: {storageClassName: longhorn, accessModes: [ReadWriteMany], volumeName: pvc-1}
  status: {phase: Bound}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: data-db-0, namespace: shop, uid: data}
  spec: {storageClassName: local-path, accessModes: [ReadWriteOnce], volumeName: pvc-2}
  status: {phase: Bound}
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata: {name: archive, namespace: shop, uid: archive}
  spec: {storageClassName: "", accessModes: [ReadWriteMany], volumeName: archive}
  status: {phase: Bound}
- apiVersion: v1
  kind: PersistentVolume
  metadata: {name: archive, uid: archive-volume}
  spec:
    nfs: {server: 192.0.2.1, path: /archive}
    persistentVolumeReclaimPolicy: Delete
    claimRef: {namespace: shop, name: archive, uid: archive}

- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: queues.example.com, uid: definition}
  spec: {group: example.com}
- apiVersion: example.com/v1
  kind: Queue
  metadata: {name: queue, namespace: shop, uid: queue, generation: 5}
  status: {observedGeneration: 5, id: q7}
- apiVersion: v1
  kind: Secret
  metadata:
    name: queue-password
    namespace: shop
    uid: password
    ownerReferences: &queue [{apiVersion: example.com/v1, kind: Queue, name: queue, uid: queue, controller: true}]
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: queue, namespace: shop, uid: queue-server, ownerReferences: *queue}
  spec: {replicas: 1, template: {spec: {containers: [{name: queue, image: queue}]}}}
