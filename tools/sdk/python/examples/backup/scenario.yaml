steps:
- apply:
    apiVersion: example.com/v1
    kind: BackupSchedule
    metadata: {name: photos}
    spec: {folder: photos}
- expect: {kind: BackupSchedule, metadata: {name: photos}, status: {conditions: [{type: Ready, status: "True"}]}}
- wait: 1h
- report: {actor: default/photos/archiver, value: {last: 1767229200}}
- expect: {kind: BackupSchedule, metadata: {name: photos}, status: {lastBackup: "2026-01-01T01:00:00Z"}}
- delete: {kind: BackupSchedule, metadata: {name: photos}}
- absent: {kind: BackupSchedule, metadata: {name: photos}}
# Without the section `outside`, the test starts no actors. This rule plays them. The archives stay on purpose, so there is no finalizer.
actors:
- {type: Archiver, report: {last: null}, outside: nothing}
