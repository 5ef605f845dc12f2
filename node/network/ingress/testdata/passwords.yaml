# The user a has the password b.
kind: Secret
metadata: {name: users}
data: {auth: YTp7U0hBfTZkY2ZYdWZKTFczSjZTLzlyUmU0dlVsQmo1Zz0=}
---
kind: Ingress
metadata:
  name: locked
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: users
    nginx.ingress.kubernetes.io/limit-rps: "9999"
    nginx.ingress.kubernetes.io/limit-rpm: "9999"
    nginx.ingress.kubernetes.io/limit-connections: "9999"
spec:
  rules:
  - host: locked.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: one, port: {number: 80}}}}]}
---
kind: Ingress
metadata:
  name: near
  annotations:
    nginx.ingress.kubernetes.io/auth-type: basic
    nginx.ingress.kubernetes.io/auth-secret: users
    nginx.ingress.kubernetes.io/satisfy: any
    nginx.ingress.kubernetes.io/whitelist-source-range: 127.0.0.0/8
spec:
  rules:
  - host: near.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: one, port: {number: 80}}}}]}
