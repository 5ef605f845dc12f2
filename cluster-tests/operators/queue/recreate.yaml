given: definition.yaml
steps:
- apply: {apiVersion: test.shoal.dev/v1, kind: Queue, metadata: {name: mail}, spec: {replicas: 1, gibibytes: 1}}
- expect: {kind: Queue, metadata: {name: mail}, status: {ready: 1}}
- delete: {kind: Queue, metadata: {name: mail}}
- absent: {kind: Queue, metadata: {name: mail}}
- apply: {apiVersion: test.shoal.dev/v1, kind: Queue, metadata: {name: mail}, spec: {replicas: 1, gibibytes: 1}}
- expect: {kind: Queue, metadata: {name: mail}, status: {ready: 1}}
