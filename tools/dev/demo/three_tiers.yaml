# An application with three tiers. Six nginx pods serve a page and pass /api/ on to the API, a CGI
# script that counts visits in redis. redis keeps its data in a persistent volume.
# `tools/images build nginx redis` builds the images.
apiVersion: v1
kind: Service
metadata: {name: redis, labels: {app: redis}}
spec:
  selector: {app: redis}
  ports: [{port: 6379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis, labels: {app: redis}}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      containers:
      - name: redis
        image: local.test/redis:1
        command: [redis-server, --protected-mode, "no", --appendonly, "yes", --appendfsync, always]
        readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 100Mi}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: api}
data:
  visits: |
    #!/bin/sh
    count=$(printf 'INCR visits\r\nQUIT\r\n' | nc -w 2 redis 6379 | sed -n 's/^:\([0-9]*\).*/\1/p')
    test -n "$count" || printf 'Status: 503 redis does not answer\r\n'
    printf 'Content-Type: application/json\r\n\r\n{"visits": %s}\n' "${count:-null}"
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec:
  selector: {app: api}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  replicas: 2
  selector: {matchLabels: {app: api}}
  template:
    metadata: {labels: {app: api}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: api
        image: local.test/busybox:1
        command: [httpd, -f, -p, "8080", -h, /srv]
        readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
        volumeMounts: [{name: scripts, mountPath: /srv/cgi-bin}]
      volumes:
      - name: scripts
        configMap: {name: api, defaultMode: 0755}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  index.html: |
    served by shoal
  nginx.conf: |
    events {}
    error_log stderr;
    http {
      access_log off;
      server {
        listen 8080;
        root /srv/web;
        location /api/ { proxy_pass http://api/cgi-bin/; }
      }
    }
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 6
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: local.test/nginx:1
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /index.html, port: http}, periodSeconds: 1}
        volumeMounts:
        - {name: files, mountPath: /srv/web/index.html, subPath: index.html}
        - {name: files, mountPath: /etc/nginx}
      volumes:
      - name: files
        configMap: {name: web}
