given: definition.yaml
steps:
- apply: {apiVersion: test.shoal.dev/v1, kind: Queue, metadata: {name: mail}, spec: {replicas: 1, gibibytes: 1}}
