{{- define "shop.labels" -}}
labels: {app.kubernetes.io/name: shop, app.kubernetes.io/instance: {{ .Release.Name }}}
{{- end }}

{{/* The image and the environment of each container. The old cluster has no DNS, so the clients of
the database take its address from the variables of its Service. */}}
{{- define "shop.container" -}}
image: {{ .Values.image }}
env:
- {name: PGHOST, value: $(DB_SERVICE_HOST)}
- {name: PGUSER, value: postgres}
- {name: PGCONNECT_TIMEOUT, value: "3"}
- {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
- {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
- {name: GREETING, value: {{ .Values.greeting | quote }}}
{{- end }}
