{{- $existing := lookup "v1" "Secret" .Release.Namespace "db" }}
apiVersion: v1
kind: Secret
metadata:
  name: db
  {{- include "shop.labels" . | nindent 2 }}
data:
  password: {{ dig "data" "password" (randAlphaNum 24 | b64enc) $existing }}
---
apiVersion: v1
kind: Service
metadata:
  name: db
  {{- include "shop.labels" . | nindent 2 }}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: v1
kind: Service
metadata:
  name: db-pods
  {{- include "shop.labels" . | nindent 2 }}
spec:
  clusterIP: None
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  {{- include "shop.labels" . | nindent 2 }}
spec:
  serviceName: db-pods
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
      - name: db
        image: {{ .Values.image }}
        env:
        - {name: PGUSER, value: postgres}
        - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
        command:
        - sh
        - -ec
        - |
          if [ ! -e /data/db ]; then
            echo "$PGPASSWORD" >/tmp/password
            initdb --username postgres --pwfile /tmp/password --auth scram-sha-256 --no-locale --data-checksums /data/db
            echo 'host all all all scram-sha-256' >>/data/db/pg_hba.conf
          fi
          exec postgres -D /data/db -h 0.0.0.0 -k /tmp -c max_wal_size=128MB
        readinessProbe: {exec: {command: [pg_isready, --host, /tmp]}, periodSeconds: 2, timeoutSeconds: 5}
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 2Gi}}
