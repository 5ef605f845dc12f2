given: definition.yaml
steps:
- apply: {apiVersion: test.shoal.dev/v1, kind: Queue, metadata: {name: mail}, spec: {replicas: 1, gibibytes: 1}}
- expect: {kind: Queue, metadata: {name: mail}, status: {ready: 1}}
- patch: {kind: Queue, metadata: {name: mail}, spec: {gibibytes: 2}}
- expect:
  - {kind: PersistentVolumeClaim, metadata: {name: data-mail-0}, status: {capacity: {storage: 2Gi}}}
  - {kind: StatefulSet, spec: {volumeClaimTemplates: [{spec: {resources: {requests: {storage: 2Gi}}}}]}, status: {readyReplicas: 1}}
  - {kind: Queue, metadata: {name: mail}, status: {ready: 1}}
