# `shoal controller test` plays these steps many times, with crashes, stale views and refused writes.
steps:
- apply:
    apiVersion: example.com/v1
    kind: Website
    metadata: {name: blog}
    spec: {html: <h1>Hello</h1>, replicas: 2}
- expect:
  - {kind: ConfigMap, metadata: {name: blog}, data: {index.html: <h1>Hello</h1>}}
  - {kind: Deployment, metadata: {name: blog}, spec: {replicas: 2}}
  - {kind: Service, metadata: {name: blog}}
  - {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, status: {readyReplicas: 2}}

- patch: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 1}}
- expect: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, status: {readyReplicas: 1}}

- delete: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}}
- absent: {kind: Deployment, metadata: {name: blog}}
