# Unit tests of ../alerts.yaml, for `promtool test rules`.
rule_files: [../alerts.yaml]
evaluation_interval: 1m
tests:
- name: no alert is pending for a healthy node, or for another program with the same metrics
  interval: 1m
  input_series:
  - {series: 'shoal_build_info{instance="n1", version="1"}', values: 1x400}
  - {series: 'etcd_server_has_leader{instance="an-etcd"}', values: 0x400}
  - {series: 'etcd_server_has_leader{instance="n1"}', values: 1x400}
  - {series: 'shoal_member_declared_dead{instance="n1", member="n3"}', values: 0x400}
  - {series: 'shoal_member_clock_differs{instance="n1", member="n3"}', values: 0x400}
  - {series: 'etcd_server_leader_changes_seen_total{instance="n1"}', values: 1x395 2x4}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="0.256"}', values: 0+9x400}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="1.024"}', values: 0+9x400}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="+Inf"}', values: 0+9x400}
  - {series: 'etcd_server_proposals_failed_total{instance="n1"}', values: 3x400}
  - {series: 'etcd_server_proposals_committed_total{instance="n1"}', values: 5+100x400}
  - {series: 'etcd_server_proposals_applied_total{instance="n1"}', values: 0+100x400}
  - {series: 'shoal_apply_held_index{instance="n1"}', values: 0x400}
  - {series: 'shoal_state_hashes_differing_total{instance="n1"}', values: 0x400}
  - {series: 'shoal_scrub_damage_total{instance="n1"}', values: 0x400}
  - {series: 'shoal_disk_available_bytes{instance="n1"}', values: 50x400}
  - {series: 'shoal_disk_size_bytes{instance="n1"}', values: 100x400}
  - {series: 'shoal_growth_refused_total{instance="n1"}', values: 9x400}
  - {series: 'process_start_time_seconds{instance="n1"}', values: 0x390 9x9}
  - {series: 'shoal_actors_degraded{instance="n1", branch="pods"}', values: 0x400}
  - {series: 'shoal_mailbox_oldest_seconds{instance="n1", branch="api"}', values: 0.2x400}
  - {series: 'shoal_node_sync_failures_total{instance="n1", part="routes"}', values: 4x400}
  - {series: 'process_open_fds{instance="n1"}', values: 10x400}
  - {series: 'process_max_fds{instance="n1"}', values: 100x400}
  promql_expr_test:
  - {expr: ALERTS, eval_time: 400m, exp_samples: []}
- name: every alert fires for a node that has every fault
  interval: 1m
  input_series:
  - {series: 'shoal_build_info{instance="n1", version="1"}', values: 1x400}
  - {series: 'shoal_build_info{instance="n2", version="2"}', values: 1x400}
  - {series: 'etcd_server_has_leader{instance="n1"}', values: 0x400}
  - {series: 'shoal_member_declared_dead{instance="n1", member="n3"}', values: 1x400}
  - {series: 'shoal_member_clock_differs{instance="n1", member="n3"}', values: 1x400}
  - {series: 'etcd_server_leader_changes_seen_total{instance="n1"}', values: 0+1x400}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="0.256"}', values: 0x400}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="1.024"}', values: 0+9x400}
  - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="n1", le="+Inf"}', values: 0+9x400}
  - {series: 'etcd_server_proposals_failed_total{instance="n1"}', values: 0+60x400}
  - {series: 'etcd_server_proposals_committed_total{instance="n1"}', values: 0+100x400}
  - {series: 'etcd_server_proposals_applied_total{instance="n1"}', values: 0x400}
  - {series: 'shoal_apply_held_index{instance="n1"}', values: 7x400}
  - {series: 'shoal_state_hashes_differing_total{instance="n1"}', values: 0x380 1x19}
  - {series: 'shoal_scrub_damage_total{instance="n1"}', values: 1x400}
  - {series: 'shoal_disk_available_bytes{instance="n1"}', values: 5x400}
  - {series: 'shoal_disk_size_bytes{instance="n1"}', values: 100x400}
  - {series: 'shoal_growth_refused_total{instance="n1"}', values: 0+1x400}
  - {series: 'process_start_time_seconds{instance="n1"}', values: 0+60x400}
  - {series: 'shoal_actors_degraded{instance="n1", branch="pods"}', values: 1x400}
  - {series: 'shoal_mailbox_oldest_seconds{instance="n1", branch="api"}', values: 60x400}
  - {series: 'shoal_node_sync_failures_total{instance="n1", part="routes"}', values: 0+12x400}
  - {series: 'process_open_fds{instance="n1"}', values: 90x400}
  - {series: 'shoal_backup_interval_seconds{instance="n1"}', values: 3600x400}
  - {series: 'shoal_backup_age_seconds{instance="n1"}', values: 0+60x400}
  - {series: 'shoal_backup_s3_age_seconds{instance="n1"}', values: 0+60x400}
  - {series: 'shoal_volume_backup_age_seconds{instance="n1",namespace="a",persistentvolumeclaim="b"}', values: 0+60x400}
  - {series: 'shoal_storage_copies{instance="n1"}', values: 2x400}
  - {series: 'shoal_storage_volume_used_ratio{instance="n1", volume="v"}', values: 0.9x400}
  - {series: 'shoal_storage_problem{instance="n1"}', values: 1x400}
  - {series: 'shoal_backup_key_unsaved{instance="n1"}', values: 1x400}
  - {series: 'process_max_fds{instance="n1"}', values: 100x400}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 400m
    exp_samples:
    - {labels: '{alertname="ShoalNoLeader"}', value: 1}
    - {labels: '{alertname="ShoalMemberDead"}', value: 1}
    - {labels: '{alertname="ShoalClockDiffers"}', value: 1}
    - {labels: '{alertname="ShoalFrequentLeaderChanges"}', value: 1}
    - {labels: '{alertname="ShoalSlowDisk"}', value: 1}
    - {labels: '{alertname="ShoalWritesFail"}', value: 1}
    - {labels: '{alertname="ShoalReplicaBehind"}', value: 1}
    - {labels: '{alertname="ShoalEntryCrashesNode"}', value: 1}
    - {labels: '{alertname="ShoalReplicasDiffer"}', value: 1}
    - {labels: '{alertname="ShoalDiskDamaged"}', value: 1}
    - {labels: '{alertname="ShoalDiskAlmostFull"}', value: 1}
    - {labels: '{alertname="ShoalGrowthRefused"}', value: 1}
    - {labels: '{alertname="ShoalRestartsOften"}', value: 1}
    - {labels: '{alertname="ShoalActorDegraded"}', value: 1}
    - {labels: '{alertname="ShoalActorStuck"}', value: 1}
    - {labels: '{alertname="ShoalNodeSyncFails"}', value: 1}
    - {labels: '{alertname="ShoalFileDescriptorsLow"}', value: 1}
    - {labels: '{alertname="ShoalBackupTooOld"}', value: 1}
    - {labels: '{alertname="ShoalBackupNotUploaded"}', value: 1}
    - {labels: '{alertname="ShoalVolumeBackupTooOld"}', value: 1}
    - {labels: '{alertname="ShoalStorageDegraded"}', value: 1}
    - {labels: '{alertname="ShoalStorageProblem"}', value: 1}
    - {labels: '{alertname="ShoalVolumeAlmostFull"}', value: 1}
    - {labels: '{alertname="ShoalRecoveryKeyNotSaved"}', value: 1}
    - {labels: '{alertname="ShoalVersionsDiffer"}', value: 1}
