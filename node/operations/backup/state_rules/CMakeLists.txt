# The decisions about backups of the cluster's state: those of the Sync `backups`, and of its jobs. Pure.
shoal_module(state_backup_rules PURE LINKS backup_protocol backup_rules base TEST_LINKS golden)
