# `shoal controller test` plays these steps many times, with crashes, stale reads and refused writes.
steps:
- apply:
    apiVersion: example.com/v1
    kind: Website
    metadata: {name: blog}
    spec: {html: <h1>Hello</h1>, replicas: 2}
- expect:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: blog}, data: {index.html: <h1>Hello</h1>}}
  - {apiVersion: v1, kind: Service, metadata: {name: blog}}
  - {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, status: {readyReplicas: 2}}
- patch: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}, spec: {replicas: 3}}
- expect: {apiVersion: apps/v1, kind: Deployment, metadata: {name: blog}, spec: {replicas: 3}}
- delete: {apiVersion: example.com/v1, kind: Website, metadata: {name: blog}}
- absent: {apiVersion: apps/v1, kind: Deployment, metadata: {name: blog}}
