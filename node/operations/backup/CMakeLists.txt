# Scheduled backups of a node: the Sync that starts shoal-backup, the recovery key, and the metrics.
shoal_module(node_backup
             LINKS backup_job state_backup_rules backup_rules message_json node_sync apiserver authorization cluster_rules
               disk_pressure metrics logging
             TEST_LINKS controllers_testing)
shoal_subfolders()
