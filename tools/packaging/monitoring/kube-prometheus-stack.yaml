# Values for the Helm chart kube-prometheus-stack on a shoal cluster. See docs/how-to/monitoring.md.

# These programs are parts of shoald. Disabling them also removes their alerts and dashboards.
kubeControllerManager: {enabled: false}
kubeScheduler: {enabled: false}
kubeProxy: {enabled: false}
kubeEtcd: {enabled: false}
coreDns: {enabled: false}

# The API port and the kubelet port serve the same metrics. Each series is kept from one of them.
kubeApiServer:
  serviceMonitor:
    metricRelabelings:
    - {action: keep, sourceLabels: [__name__], regex: '(apiserver|aggregator|workqueue|process|kubernetes)_.*'}
kubelet:
  serviceMonitor:
    metricRelabelings:
    - {action: drop, sourceLabels: [__name__], regex: '(apiserver|aggregator|workqueue)_.*'}

# A copy of alerts.yaml, because values cannot include a file. `REWRITE=1 tools/test -R monitoring_files` updates it.
additionalPrometheusRulesMap:
  shoal:
    groups:
    - name: shoal
      rules:
      - alert: ShoalNoLeader
        expr: etcd_server_has_leader == 0 and on (instance) shoal_build_info
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A node knows no leader.
          description: '{{ $labels.instance }} cannot accept writes. It is cut off, or most voters are down. Run shoal status.'
      - alert: ShoalMemberDead
        expr: max by (member) (shoal_member_declared_dead) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replica or witness is dead.
          description: 'The cluster may not survive the loss of another node. Start {{ $labels.member }} again, or remove it with shoal raft remove.'
      - alert: ShoalClockDiffers
        expr: max by (member) (shoal_member_clock_differs) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of a node differs from the others by more than a minute.
          description: 'Run timedatectl on {{ $labels.member }}, and turn on its time synchronization.'
      - alert: ShoalFrequentLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4 and on (instance) shoal_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader changes often.
          description: '{{ $labels.instance }} has seen {{ $value | humanize }} new leaders in 15 minutes. Check the disks and the network of the voters.'
      - alert: ShoalSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5 and on (instance) shoal_build_info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Writes to the log are slow.
          description: 'One in 100 writes to the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}. Move its data directory to a faster disk.'
      - alert: ShoalWritesFail
        expr: rate(etcd_server_proposals_failed_total[5m]) > 0.1 and on (instance) shoal_build_info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Writes get no result in time.
          description: '{{ $value | humanize }} writes a second fail on {{ $labels.instance }}. Check the load of the leader.'
      - alert: ShoalReplicaBehind
        expr: etcd_server_proposals_committed_total - etcd_server_proposals_applied_total > 1000 and on (instance) shoal_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A replica does not keep up with the log.
          description: '{{ $labels.instance }} has not applied {{ $value | humanize }} committed entries. Check its CPU and its disk.'
      - alert: ShoalEntryCrashesNode
        expr: shoal_apply_held_index > 0
        labels: {severity: critical}
        annotations:
          summary: A log entry crashes a node.
          description: '{{ $labels.instance }} has stopped applying the log. See "A log entry crashes nodes" in repairs.md.'
      - alert: ShoalReplicasDiffer
        expr: increase(shoal_state_hashes_differing_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: Two replicas have different states.
          description: '{{ $labels.instance }} differs from another replica. See "Replicas differ" in repairs.md.'
      - alert: ShoalDiskDamaged
        expr: shoal_scrub_damage_total > 0
        labels: {severity: critical}
        annotations:
          summary: The data of a node is damaged.
          description: 'The daily check has found damage on {{ $labels.instance }}. Save a snapshot, and replace the disk.'
      - alert: ShoalDiskAlmostFull
        expr: shoal_disk_available_bytes / shoal_disk_size_bytes < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The data disk of a node is almost full.
          description: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its data disk left. Free space before creating objects is refused.'
      - alert: ShoalGrowthRefused
        expr: increase(shoal_growth_refused_total[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Writes are refused for lack of disk space.
          description: 'Controllers on {{ $labels.instance }} cannot create objects. shoal status names the nodes that need space.'
      - alert: ShoalRestartsOften
        expr: changes(process_start_time_seconds[30m]) >= 4 and on (instance) shoal_build_info
        labels: {severity: warning}
        annotations:
          summary: shoald restarts often.
          description: 'shoald has restarted {{ $value }} times in 30 minutes on {{ $labels.instance }}. Read its log.'
      - alert: ShoalActorDegraded
        expr: shoal_actors_degraded > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: An actor keeps failing.
          description: 'An actor below {{ $labels.branch }} on {{ $labels.instance }} is restarted slowly. Run shoal tree.'
      - alert: ShoalActorStuck
        expr: shoal_mailbox_oldest_seconds > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: An actor does not handle its messages.
          description: 'A message below {{ $labels.branch }} on {{ $labels.instance }} has waited for {{ $value | humanizeDuration }}. Run shoal tree.'
      - alert: ShoalNodeSyncFails
        expr: increase(shoal_node_sync_failures_total[2m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A node cannot update its network or its volumes.
          description: 'The part {{ $labels.part }} fails on {{ $labels.instance }}. Look for event=sync_failed in its log.'
      - alert: ShoalFileDescriptorsLow
        expr: process_open_fds / process_max_fds > 0.8 and on (instance) shoal_build_info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: shoald runs out of file descriptors.
          description: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit. Raise LimitNOFILE of the service.'
      - alert: ShoalBackupTooOld
        expr: min(shoal_backup_age_seconds) > 2 * max(shoal_backup_interval_seconds > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No node has made a good backup in time.
          description: 'shoal status says why.'
      - alert: ShoalBackupNotUploaded
        expr: min(shoal_backup_s3_age_seconds) > 2 * max(shoal_backup_interval_seconds > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The bucket has no recent backup.
          description: 'shoal status says why.'
      - alert: ShoalVolumeBackupTooOld
        expr: min by (namespace, exported_namespace, persistentvolumeclaim) (shoal_volume_backup_age_seconds) > 2 * scalar(max(shoal_backup_interval_seconds > 0))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The claim {{ $labels.persistentvolumeclaim }} has no recent backup.
          description: 'shoal volume list says why.'
      - alert: ShoalStorageDegraded
        expr: max(shoal_storage_copies) < 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Replicated volumes have fewer than three copies.
          description: 'shoal storage status says why.'
      - alert: ShoalStorageProblem
        expr: max(avg_over_time(shoal_storage_problem[5m])) > 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A disk or a monitor of the replicated storage needs attention.
          description: 'shoal storage status names it.'
      - alert: ShoalVolumeAlmostFull
        expr: max by (volume) (shoal_storage_volume_used_ratio) >= 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The replicated volume {{ $labels.volume }} is nearly full.
          description: 'Delete files, or raise the request of its claim. shoal storage status names the claim.'
      - alert: ShoalRecoveryKeyNotSaved
        expr: min(shoal_backup_key_unsaved) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Backups cannot be restored after the loss of all machines.
          description: 'Run shoal backup key, and keep its output on another machine.'
      - alert: ShoalVersionsDiffer
        expr: count(count by (version) (shoal_build_info)) > 1
        for: 6h
        labels: {severity: info}
        annotations:
          summary: Nodes run different versions of shoal.
          description: 'Finish the upgrade. shoal upgrade shows the version of each node.'
