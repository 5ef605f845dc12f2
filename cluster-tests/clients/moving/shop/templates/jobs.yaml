# Each run adds a row, so a test can see whether the Job was repeated.
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  {{- include "shop.labels" . | nindent 2 }}
  annotations: {helm.sh/hook: "post-install,post-upgrade"}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: migrate
        {{- include "shop.container" . | nindent 8 }}
        command:
        - psql
        - --command
        - |
          CREATE TABLE IF NOT EXISTS stock (id int PRIMARY KEY, sold int, description text);
          CREATE TABLE IF NOT EXISTS orders (id int PRIMARY KEY);
          CREATE TABLE IF NOT EXISTS reports (node text, written timestamptz DEFAULT now());
          CREATE TABLE IF NOT EXISTS migrations (revision int);
          INSERT INTO migrations VALUES ({{ .Release.Revision }})
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
  {{- include "shop.labels" . | nindent 2 }}
spec:
  schedule: "* * * * *"
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers:
          - name: report
            {{- include "shop.container" . | nindent 12 }}
            command: [psql, --command, "INSERT INTO reports VALUES ('$(NODE)')"]
