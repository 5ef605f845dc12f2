---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/managed-by: shoal-deploy
    app.kubernetes.io/name: app
  name: app
  namespace: shop
spec:
  replicas: 2
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: shoal-deploy
      app.kubernetes.io/name: app
  strategy:
    rollingUpdate:
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        shoal.dev/deployed: 6ae08bbfad
      labels:
        app.kubernetes.io/managed-by: shoal-deploy
        app.kubernetes.io/name: app
    spec:
      containers:
      - args:
        - --fast
        env:
        - name: A
          value: b=c
        image: app:1
        lifecycle:
          preStop:
            sleep:
              seconds: 2
        name: app
        ports:
        - containerPort: 8080
          name: http
        readinessProbe:
          periodSeconds: 2
          tcpSocket:
            port: http
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/managed-by: shoal-deploy
            app.kubernetes.io/name: app
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/managed-by: shoal-deploy
    app.kubernetes.io/name: app
  name: app
  namespace: shop
spec:
  ports:
  - name: http
    port: 80
    targetPort: http
  selector:
    app.kubernetes.io/managed-by: shoal-deploy
    app.kubernetes.io/name: app
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  annotations:
    kubernetes.io/tls-acme: "true"
  labels:
    app.kubernetes.io/managed-by: shoal-deploy
    app.kubernetes.io/name: app
  name: app
  namespace: shop
spec:
  rules:
  - host: app.example.com
    http:
      paths:
      - backend:
          service:
            name: app
            port:
              number: 80
        path: /
        pathType: Prefix
  tls:
  - hosts:
    - app.example.com
    secretName: app-tls
