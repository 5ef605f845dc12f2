steps:
- apply: {apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, spec: {title: one}}
