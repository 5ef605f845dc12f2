# Six web servers, the page they serve, and one address for all of them. The process runtime runs `command`
# as a program of the node; `image` is required as in Kubernetes and otherwise ignored by it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: web
data:
  index.html: |
    served by shoal
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
  - name: http
    port: 80
    targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 6
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: web
        image: python:3
        command: ["python3", "-m", "http.server"]
        args: ["8080", "--bind", "$(POD_IP)", "--directory", "/srv/web"]
        env:
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        ports:
        - name: http
          containerPort: 8080
        readinessProbe:
          httpGet:
            path: /index.html
            port: http
          periodSeconds: 1
        volumeMounts:
        - name: page
          mountPath: /srv/web
      volumes:
      - name: page
        configMap:
          name: web
