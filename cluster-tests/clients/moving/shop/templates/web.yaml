apiVersion: v1
kind: ConfigMap
metadata:
  name: cgi
  {{- include "shop.labels" . | nindent 2 }}
data:
  {{- (.Files.Glob "cgi/*").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: uploads
  {{- include "shop.labels" . | nindent 2 }}
spec:
  storageClassName: {{ .Values.uploadsClass }}
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  {{- include "shop.labels" . | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        {{- include "shop.container" . | nindent 8 }}
        command: [sh, -c, "trap exit TERM; httpd -f -p 8080 -h /www & wait"]
        readinessProbe: {httpGet: {path: /cgi-bin/greeting, port: 8080}, periodSeconds: 2, timeoutSeconds: 5}
        volumeMounts:
        - {name: cgi, mountPath: /www/cgi-bin}
        - {name: uploads, mountPath: /www/uploads}
      volumes:
      - {name: cgi, configMap: {name: cgi, defaultMode: 0555}}
      - {name: uploads, persistentVolumeClaim: {claimName: uploads}}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  {{- include "shop.labels" . | nindent 2 }}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  {{- include "shop.labels" . | nindent 2 }}
spec:
  ingressClassName: traefik
  rules:
  - host: {{ .Values.host }}
    http:
      paths:
      - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
